package io.querator.queue.transfer;

import io.querator.storage.state.TransferSource;

/// How the lanes of one [TransferSource] differ from those of the others.
///
/// @param expires whether rows expire while their target queue is unavailable
/// @param probes whether a pass begins with a single row if the target queue was unavailable
record SourceRules(boolean expires, boolean probes, WhenMissing whenMissing) {
  /// What happens to rows whose target queue does not exist.
  enum WhenMissing {
    WAIT,
    TAKE_BACK,
    GIVE_UP
  }

  static SourceRules of(TransferSource source) {
    return switch (source) {
      case DEAD -> new SourceRules(false, false, WhenMissing.WAIT);
      case REDRIVEN -> new SourceRules(false, false, WhenMissing.TAKE_BACK);
      case OUTGOING, REPORTS -> new SourceRules(true, true, WhenMissing.GIVE_UP);
    };
  }
}
