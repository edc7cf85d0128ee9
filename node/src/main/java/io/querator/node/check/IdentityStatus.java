package io.querator.node.check;

import io.querator.node.check.MarkerReport.Kind;
import java.time.Duration;
import java.util.Collections;

/// What a node has established about the database of one storage. Times are values of
/// [System#nanoTime].
sealed interface IdentityStatus {
  /// How long a node that has served waits for proof after its database server has changed.
  Duration PROOF_WAIT = Duration.ofSeconds(3);

  /// How long the answer of a prevailing node still counts while that node is silent. Without this,
  /// two wrong seed nodes would become the majority whenever the third is slow.
  Duration OVERRULING_KEPT = Duration.ofSeconds(30);

  /// The database has not been confirmed since the node started.
  record Unproven() implements IdentityStatus {}

  /// The node has served, but its server has changed or has lost writes.
  record Changed() implements IdentityStatus {}

  /// As [Changed], and the other nodes have not been able to answer since `since`.
  record Waiting(long since) implements IdentityStatus {}

  /// The node serves without proof, because only a demonstrated mismatch may stop it.
  record Presumed() implements IdentityStatus {}

  record Confirmed(long since) implements IdentityStatus {}

  record Mismatch(Comparison evidence, long at) implements IdentityStatus {}

  default boolean isUsable() {
    return this instanceof Confirmed || this instanceof Presumed;
  }

  default boolean isOverruledByAConfirmedNode() {
    return this instanceof Mismatch mismatch
        && mismatch.evidence().longestConfirmed(Kind.DIFFERENT) > 0;
  }

  /// See [MarkerReport#confirmedMillis].
  default long confirmedMillis(long now) {
    return this instanceof Confirmed(var since)
        ? Math.max(1, Duration.ofNanos(now - since).toMillis())
        : 0;
  }

  /// Returns the status after the database server has changed or has lost writes.
  default IdentityStatus interrupted() {
    return this instanceof Unproven || this instanceof Mismatch ? this : new Changed();
  }

  default IdentityStatus after(Comparison comparison, long now) {
    if (this instanceof Mismatch mismatch && comparison.upholds(mismatch.evidence())) {
      return new Mismatch(mismatch.evidence(), now);
    }
    return switch (comparison.verdict()) {
      case CONFIRMED ->
          this instanceof Confirmed || isStillOverruled(comparison, now)
              ? this
              : new Confirmed(now);
      case OVERRULED, DISPUTED -> new Mismatch(comparison, now);
      case UNDECIDED -> undecided(comparison, now);
    };
  }

  private boolean isStillOverruled(Comparison comparison, long now) {
    return this instanceof Mismatch(var evidence, var at)
        && now - at < OVERRULING_KEPT.toNanos()
        && evidence.longestConfirmed(Kind.DIFFERENT) > comparison.longestConfirmed(Kind.SAME)
        && Collections.disjoint(evidence.nodes(Kind.DIFFERENT), comparison.nodes(Kind.SAME))
        && !Collections.disjoint(evidence.nodes(Kind.DIFFERENT), comparison.nodes(Kind.UNKNOWN));
  }

  private IdentityStatus undecided(Comparison comparison, long now) {
    return switch (this) {
      case Changed() ->
          comparison.nodes(Kind.UNKNOWN).isEmpty() ? new Presumed() : new Waiting(now);
      case Waiting(var since) -> now - since < PROOF_WAIT.toNanos() ? this : new Presumed();
      case Unproven() -> comparison.continuesALostDatabase() ? new Presumed() : this;
      case Presumed _, Confirmed _, Mismatch _ -> this;
    };
  }
}
