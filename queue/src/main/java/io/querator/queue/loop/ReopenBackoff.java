package io.querator.queue.loop;

import io.querator.storage.Epoch;

/// Decides how long a failing partition waits before it is reopened. Owned by the partition loop.
///
/// Only a commit resets the back-off, because a partition that cannot be written may well load. The
/// delay doubles up to a second. It stays there during an outage, in which no epoch can be raised.
///
/// Each successful reopening uses up one of the partition's eight million epochs, and a failed turn
/// uses up to five more. So the delay is also at least a millisecond for each epoch since the last
/// commit, up to a minute. If all commits fail, the epochs then last for more than two years.
final class ReopenBackoff {
  private static final long FIRST_MICROS = 250_000;
  private static final long DOUBLED_MAX_MICROS = 1_000_000;
  private static final long MICROS_PER_EPOCH = 1_000;
  private static final long MAX_MICROS = 60_000_000;

  private long doubledMicros = FIRST_MICROS;

  /// The epoch of the last commit, or that of the first opening.
  private Epoch lastCommit;

  ReopenBackoff(Epoch opened) {
    lastCommit = opened;
  }

  void committed(Epoch epoch) {
    doubledMicros = FIRST_MICROS;
    lastCommit = epoch;
  }

  /// Counts a failure in `epoch`, and returns the delay until the next reopening.
  long nextDelayMicros(Epoch epoch) {
    long delay = Math.max(doubledMicros, microsForEpochs(epoch));
    doubledMicros = Math.min(DOUBLED_MAX_MICROS, doubledMicros * 2);
    return delay;
  }

  /// Whether so many epochs have passed without a commit that they determine the delay.
  boolean isSavingEpochs(Epoch epoch) {
    return microsForEpochs(epoch) > DOUBLED_MAX_MICROS;
  }

  private long microsForEpochs(Epoch epoch) {
    return Math.min(MAX_MICROS, (epoch.value() - lastCommit.value()) * MICROS_PER_EPOCH);
  }
}
