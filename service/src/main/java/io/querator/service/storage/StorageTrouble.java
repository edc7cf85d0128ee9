package io.querator.service.storage;

import java.time.Duration;

/// A problem that a node has with a storage.
///
/// @param kind the name of the problem in the API. A newer node may report kinds that are not
///   listed here
/// @param storage the name of the storage
/// @param amount a duration whose meaning depends on the kind
public record StorageTrouble(String kind, String storage, Duration amount) {
  /// The storage has not answered for `amount`.
  public static final String AWAY = "away";

  /// The storage's commits take `amount` on average.
  public static final String SLOW = "slow";

  /// The node's clock is `amount` ahead of the database's clock, or behind it if negative.
  static final String CLOCK = "clock";

  /// The storage has lost commits, most recently `amount` ago.
  public static final String HISTORY_LOST = "history-lost";
}
