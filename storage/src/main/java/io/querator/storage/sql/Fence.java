package io.querator.storage.sql;

import io.querator.storage.Claim;
import io.querator.storage.state.StateChanges;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The stored ownership of a partition. Before the first opening, `generation` and `version` are -1
/// and `incarnation` and `owner` are null.
///
/// @param epoch the stored number, which is not checked, so that a bad row can be read with others
/// @param format version of the partition's data
public record Fence(
    long epoch,
    int format,
    long generation,
    long version,
    @Nullable UUID incarnation,
    @Nullable String owner) {
  /// The format of a new partition.
  public static final int INITIAL_FORMAT = 1;

  /// The format of a partition once a turn has changed its `state` table.
  public static final int STATE_FORMAT = 2;

  /// The format of a partition that has a [io.querator.storage.state.JobFormatMark].
  public static final int JOB_FORMAT = 3;

  /// The format of a partition that has [io.querator.storage.state.JobFormatMark#LOOPS].
  public static final int LOOP_FORMAT = 4;

  /// The format of a partition that has [io.querator.storage.state.JobFormatMark#STRICT_ORDER].
  public static final int STRICT_ORDER_FORMAT = 5;

  /// The format of a partition that has [io.querator.storage.state.JobFormatMark#COMPACT_CHAINS].
  public static final int COMPACT_CHAINS_FORMAT = 6;

  /// The highest format that this version can open.
  public static final int FORMAT = COMPACT_CHAINS_FORMAT;

  public static int numberOf(StateChanges.Format format) {
    return switch (format) {
      case STATE -> STATE_FORMAT;
      case JOBS -> JOB_FORMAT;
      case LOOPS -> LOOP_FORMAT;
      case STRICT_ORDER -> STRICT_ORDER_FORMAT;
      case COMPACT_CHAINS -> COMPACT_CHAINS_FORMAT;
    };
  }

  Optional<Claim> claim() {
    return owner == null || incarnation == null
        ? Optional.empty()
        : Optional.of(new Claim(owner, incarnation, generation, version));
  }

  /// Whether `claim` holds the partition, or may take it over, with this version of the program.
  boolean mayBeHeldBy(Claim claim) {
    if (format > FORMAT || generation > claim.generation()) {
      return false;
    }
    if (generation < claim.generation() || version < claim.version()) {
      return true;
    }
    return version == claim.version() && claim.incarnation().equals(incarnation);
  }
}
