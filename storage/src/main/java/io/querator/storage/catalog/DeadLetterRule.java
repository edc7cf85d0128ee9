package io.querator.storage.catalog;

import java.time.Duration;

/// What the owner of a queue has chosen about its dead items. Each deletion needs a stored choice,
/// so a definition without these fields keeps its items.
///
/// @param dropDead whether `dead_queue` was given as empty; read it through
///   [QueueDefinition#dropsDead]
/// @param automaticDeadQueue whether a node has set `dead_queue`, because an item had died
/// @param expiryChosen whether the expire timeout was set to [#DEFAULT_EXPIRY] on purpose
public record DeadLetterRule(boolean dropDead, boolean automaticDeadQueue, boolean expiryChosen) {
  public static final DeadLetterRule NONE = new DeadLetterRule(false, false, false);

  /// The end of the name of a default dead-letter queue.
  public static final String SUFFIX = "-dead";

  /// The expire timeout that `queues.put` and the SDKs use if none is given.
  public static final Duration DEFAULT_EXPIRY = Duration.ofDays(30);

  /// The expire timeout of a dead-letter queue for which none was chosen.
  public static final Duration NO_EXPIRY = Duration.ofDays(36_500);
}
