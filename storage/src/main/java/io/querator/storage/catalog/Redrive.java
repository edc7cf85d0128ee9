package io.querator.storage.catalog;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.Nulls;
import io.querator.storage.item.ErrorCause;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.StoredItem;
import java.time.Instant;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A request to move items out of a dead-letter queue, and its progress. A finished redrive remains
/// stored until the next one starts.
///
/// @param id distinguishes the redrives of one queue
/// @param to the target queue, or empty to return each item to its source queue
/// @param max the maximum number of items to move, or 0 for all
/// @param rate items per second, or 0 for no limit
/// @param waitingAtStart how many items were waiting in the dead-letter queue at `startedAt`
public record Redrive(
    String id,
    String to,
    @JsonUnwrapped Selection selection,
    int max,
    int rate,
    @JsonProperty("started_at_micros") Instant startedAt,
    @JsonUnwrapped Progress progress,
    int waitingAtStart) {
  public Redrive {
    requireNonNull(id, "id");
    requireNonNull(to, "to");
    requireNonNull(selection, "selection");
    requireNonNull(startedAt, "startedAt");
    requireNonNull(progress, "progress");
  }

  public Redrive(
      String id,
      String to,
      Selection selection,
      int max,
      int rate,
      Instant startedAt,
      Progress progress) {
    this(id, to, selection, max, rate, startedAt, progress, 0);
  }

  public Redrive with(Progress changed) {
    return new Redrive(id, to, selection, max, rate, startedAt, changed, waitingAtStart);
  }

  public Redrive withWaitingAtStart(int items) {
    return new Redrive(id, to, selection, max, rate, startedAt, progress, items);
  }

  public boolean isRunning() {
    return progress.endedAt() == null;
  }

  /// Selects the items that match all non-null filters.
  ///
  /// @param error the whole error
  /// @param errorContains a part of the error, see [ErrorCause#contains]
  /// @param cause see [ErrorCause#matches]
  /// @param ids the ids that the items have in the dead-letter queue
  /// @param cameBefore excludes items that arrived later, so that an item that fails again is not
  ///   redriven in an endless loop
  /// @param parent the origin of the job whose parts are selected
  /// @param resume whether jobs continue where they died. If null, only those with checkpoints do
  @JsonInclude(JsonInclude.Include.NON_NULL) // An empty string differs from null here.
  public record Selection(
      @JsonSetter(nulls = Nulls.SET) @Nullable String kind,
      @JsonSetter(nulls = Nulls.SET) @Nullable String reference,
      @JsonSetter(nulls = Nulls.SET) @Nullable String error,
      @JsonSetter(nulls = Nulls.SET) @Nullable String errorContains,
      @JsonSetter(nulls = Nulls.SET) @Nullable String cause,
      @JsonSetter(nulls = Nulls.SET) @Nullable Set<String> ids,
      @JsonProperty("came_before_micros") Instant cameBefore,
      @JsonSetter(nulls = Nulls.SET) @Nullable String parent,
      @Nullable Boolean resume) {
    public Selection {
      requireNonNull(cameBefore, "cameBefore");
      ids = ids == null ? null : Set.copyOf(ids);
    }

    /// A selection with exact filters only.
    public Selection(
        @Nullable String kind,
        @Nullable String reference,
        @Nullable String error,
        Instant cameBefore) {
      this(kind, reference, error, null, null, null, cameBefore, null, null);
    }

    /// Whether it is stored as a `job_redrive`.
    public boolean hasJobFields() {
      return parent != null || resume != null;
    }

    /// Whether an item must either continue with its progress, or stay where it is.
    public boolean resumes(ItemChain chain) {
      return resume == null ? chain.hadCheckpoints() : resume && chain.hasProgress();
    }

    /// Whether it is stored as a `filtered_redrive`, unless it [#hasJobFields].
    public boolean hasExtendedFilters() {
      return errorContains != null || cause != null || ids != null;
    }

    /// Applies all filters except [#cameBefore].
    public boolean matches(String id, StoredItem item) {
      return (ids == null || ids.contains(id))
          && (parent == null || isPart(item.extra().chain()))
          && (kind == null || kind.equals(item.content().kind()))
          && (reference == null || reference.equals(item.content().reference()))
          && (error == null || error.equals(item.extra().error()))
          && (errorContains == null || ErrorCause.contains(item.extra().error(), errorContains))
          && (cause == null || ErrorCause.matches(cause, item.extra().error()));
    }

    private boolean isPart(ItemChain chain) {
      return chain.part() != null
          && chain.parent() != null
          && chain.parent().origin().equals(parent);
    }
  }

  /// @param partition the index of the partition being processed. All lower ones are done
  /// @param moved how many items have left the dead-letter queue, or were about to
  /// @param kept how many items could not be moved from the finished partitions
  /// @param endedAt null while the redrive is running
  /// @param stopped whether a user stopped the redrive
  public record Progress(
      int partition,
      long moved,
      @JsonUnwrapped Kept kept,
      @JsonProperty("ended_at_micros") @Nullable Instant endedAt,
      boolean stopped) {
    public static final Progress NONE = new Progress(0, 0, Kept.NONE, null, false);

    public Progress {
      requireNonNull(kept, "kept");
    }

    /// Returns a copy whose total of moved items is `count`.
    public Progress moved(long count) {
      return new Progress(partition, count, kept, endedAt, stopped);
    }

    public Progress kept(Kept count) {
      return new Progress(partition, moved, count, endedAt, stopped);
    }

    /// Returns a copy that is processing the partition `index`.
    public Progress at(int index) {
      return new Progress(index, moved, kept, endedAt, stopped);
    }

    public Progress ended(Instant now, boolean byPeople) {
      return new Progress(partition, moved, kept, now, byPeople);
    }
  }

  /// The numbers of selected items that remain in the dead-letter queue.
  ///
  /// @param leased items that a consumer had leased
  /// @param homeless items whose source queue is unknown or no longer exists
  /// @param expired jobs that cannot be resumed, because their progress is not kept
  /// @param displaced jobs that cannot be resumed, because they cannot return to their partition
  /// @param awaitingHandler jobs whose failure handlers must run first
  /// @param undone jobs that cannot be resumed, because their failure handlers are final
  public record Kept(
      int leased, int homeless, int expired, int displaced, int awaitingHandler, int undone) {
    public static final Kept NONE = new Kept(0, 0, 0, 0, 0, 0);
    public static final Kept ONE_LEASED = new Kept(1, 0, 0, 0, 0, 0);
    public static final Kept ONE_HOMELESS = new Kept(0, 1, 0, 0, 0, 0);
    public static final Kept ONE_EXPIRED = new Kept(0, 0, 1, 0, 0, 0);
    public static final Kept ONE_DISPLACED = new Kept(0, 0, 0, 1, 0, 0);
    public static final Kept ONE_AWAITING_HANDLER = new Kept(0, 0, 0, 0, 1, 0);
    public static final Kept ONE_UNDONE = new Kept(0, 0, 0, 0, 0, 1);

    public int notResumable() {
      return expired + displaced + awaitingHandler + undone;
    }

    public Kept plus(Kept more) {
      return new Kept(
          leased + more.leased,
          homeless + more.homeless,
          expired + more.expired,
          displaced + more.displaced,
          awaitingHandler + more.awaitingHandler,
          undone + more.undone);
    }
  }
}
