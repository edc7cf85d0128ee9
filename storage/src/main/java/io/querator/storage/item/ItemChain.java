package io.querator.storage.item;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An item's relation to other items, and its history. It is stored as the field `chain` of
/// [ItemExtra]. Times are microseconds since 1970.
///
/// A [Move] replaces the whole field, except on MySQL, which merges nested objects. The results are
/// equal as long as a move only adds or replaces values, and never removes one.
///
/// @param part null unless the item is a part of its parent
/// @param split the item's last split, or null
/// @param failures the last failed attempts, oldest first
/// @param ending null unless this is a kept item
/// @param send null unless the row is on its way to another partition
/// @param events the last splits, deaths and redrives, oldest first
/// @param lastWait the item's last wait for signals or for a time, or null. See [#waitAt]
/// @param hadCheckpoints whether a dead letter had checkpoints in the queue in which it died
/// @param earlierQueues the [#partQueues] that `split` does not list, such as those from before a
///   restart
/// @param handler the job that was added when this job failed, or null
/// @param failedJob null unless this job was added for a failure handler
/// @param undoneRuns how often the job was redriven after a final failure handler. The SDKs add it
///   to the idempotency keys of steps, because that handler may have revoked the earlier keys
/// @param run how often the job was redriven after it had sent parts. See [JobRuns]
public record ItemChain(
    @Nullable Parent parent,
    @Nullable Part part,
    @Nullable Split split,
    List<Failure> failures,
    @Nullable Ending ending,
    @Nullable Send send,
    List<Event> events,
    @Nullable Wait lastWait,
    boolean hadCheckpoints,
    List<String> earlierQueues,
    @Nullable Handler handler,
    @Nullable FailedJob failedJob,
    int undoneRuns,
    int run) {
  public static final ItemChain NONE = new Builder().build();

  private static final int FAILURES_MAX = 10;
  private static final int EVENTS_MAX = 20;

  public ItemChain {
    failures = List.copyOf(failures);
    events = List.copyOf(events);
    earlierQueues = List.copyOf(earlierQueues);
  }

  /// The item whose completion, split or subscription has created this item.
  ///
  /// @param tenant the tenant of the nearest ancestor that has one, or empty. Only an item without
  ///   a tenant of its own has it. It serves to erase the item, and never affects its delivery
  public record Parent(String queue, String origin, String tenant) {
    /// Returns the link from an item with the flow `child` to the job that has created it.
    public static Parent of(String queue, String origin, ItemExtra job, ItemFlow child) {
      String inherited = job.flow().tenant().isEmpty() ? job.ancestorTenant() : job.flow().tenant();
      return new Parent(queue, origin, child.tenant().isEmpty() ? inherited : "");
    }
  }

  /// Links an item that a split has created to its parent.
  ///
  /// @param partition the key of the parent's partition
  /// @param join the position at which the parent waits for its parts
  /// @param number the index among the parts, from 0
  /// @param required whether the join keeps waiting for the part while it is a dead letter
  /// @param ancestors the [ItemExtra#partOf] of the parent. Of a long list, the nearest ones and
  ///   the root are kept. Empty in a part from before the job format
  /// @param laterRuns the [JobRuns] of the parent and the ancestors that were not in their first
  ///   run
  public record Part(
      long partition,
      long join,
      int number,
      boolean required,
      List<String> ancestors,
      List<String> laterRuns) {
    private static final int ANCESTORS_MAX = 8;

    public Part {
      laterRuns = List.copyOf(laterRuns);
      ancestors =
          ancestors.size() <= ANCESTORS_MAX
              ? List.copyOf(ancestors)
              : Stream.concat(
                      ancestors.stream().limit(ANCESTORS_MAX), Stream.of(ancestors.getLast()))
                  .toList();
    }

    /// Creates a part of an item that is not a part itself.
    public Part(long partition, long join, int number, boolean required) {
      this(partition, join, number, required, List.of(), List.of());
    }
  }

  /// @param step how often the item has split
  /// @param join the position at which the item waits, or has waited, for these parts
  /// @param completed like `failed`, this is stored only when the item ends. Until then, the counts
  ///   are in a [io.querator.storage.state.JoinRecord]
  /// @param queues the queues to which this split and all earlier ones have sent parts. Empty in a
  ///   split from before the job format
  /// @param requireSuccess whether the parts are [Part#required]
  /// @param gather the name of the checkpoint for the combined results, or empty
  @JsonInclude(JsonInclude.Include.ALWAYS)
  public record Split(
      int step,
      String memo,
      long join,
      int total,
      int completed,
      int failed,
      List<String> queues,
      boolean requireSuccess,
      String gather,
      PartTargets targets) {
    public Split {
      // A split from before the job format has no targets, or those of an earlier split.
      targets = targets == null || targets.join() != join ? PartTargets.UNKNOWN : targets;
      queues = List.copyOf(queues);
    }

    public Split withCounts(int nowCompleted, int nowFailed) {
      return new Split(
          step,
          memo,
          join,
          total,
          nowCompleted,
          nowFailed,
          queues,
          requireSuccess,
          gather,
          targets);
    }
  }

  /// A wait for signals, or a sleep.
  ///
  /// @param position the position at which the item waits. The record is stale after a move
  /// @param signals the names of the signals, or empty for a sleep
  @JsonInclude(JsonInclude.Include.ALWAYS)
  public record Wait(long position, List<String> signals) {
    public Wait {
      signals = List.copyOf(signals);
    }
  }

  /// An entry in an item's history.
  ///
  /// @param step the item's step afterwards
  /// @param reason why the item died, or empty
  /// @param parts the number of parts of a split, or 0
  /// @param partition the key of the partition in which the item died, or 0
  public record Event(String kind, long at, int step, String reason, int parts, long partition) {
    public static final String SPLIT = "split";
    public static final String DIED = "died";
    public static final String REDRIVEN = "redriven";
    public static final String RESUMED = "resumed";

    public boolean isDeath() {
      return kind.equals(DIED);
    }

    public boolean isRedrive() {
      return kind.equals(REDRIVEN) || kind.equals(RESUMED);
    }
  }

  public record Failure(int attempt, long at, String error) {
    /// The error of an attempt whose lease has expired.
    public static final String LEASE_EXPIRED = "the lease ran out";
  }

  /// How an item has ended.
  ///
  /// @param reason why the item failed, or empty if it was completed
  public record Ending(String reason, String result) {
    public static final Ending REMOVED = failed("removed");
    public static final Ending CANCELLED = failed("cancelled");

    public static Ending completed(String result) {
      return new Ending("", result);
    }

    public static Ending failed(String reason) {
      return new Ending(reason, "");
    }

    public boolean isCompleted() {
      return reason.isEmpty();
    }
  }

  /// Links a dead or cancelled job to the job of its failure handler.
  ///
  /// @param undoes whether the handler is `final`
  @JsonInclude(JsonInclude.Include.ALWAYS)
  public record Handler(String queue, String origin, boolean undoes) {}

  /// What a failure handler's job knows about its [#parent].
  ///
  /// @param reason see [Ending#reason]
  public record FailedJob(
      String kind, String reason, String error, boolean hadCheckpoints, int undoneRuns) {}

  /// Where a row is sent, and how it is added there.
  ///
  /// @param anchor the key of a partition that must still exist: the join's partition for a report,
  ///   and otherwise partition 0, which distinguishes the queue from a later one with the same name
  /// @param partition the index of the partition for an item without a tenant or group
  /// @param enqueueAt when the item becomes available, or 0
  /// @param copy whether a subscription has made the row
  public record Send(
      String queue,
      long anchor,
      int partition,
      long enqueueAt,
      @Nullable Dedup unique,
      boolean copy) {}

  /// The deduplication rule that applies when an item arrives.
  ///
  /// @param during `waiting`, `not_done` or `within`
  public record Dedup(
      String during,
      long windowMicros,
      boolean replace,
      long maxDelayMicros,
      String partitionKey,
      boolean protectsStarted) {}

  /// Returns the chain of a row that is sent to another partition.
  public static ItemChain sent(@Nullable Parent parent, @Nullable Part part, @Nullable Send send) {
    Builder chain = new Builder();
    chain.parent = parent;
    chain.part = part;
    chain.send = send;
    return chain.build();
  }

  /// Returns the chain of a new job for a failure handler.
  public static ItemChain handling(Parent parent, FailedJob failed) {
    Builder chain = new Builder();
    chain.parent = parent;
    chain.failedJob = failed;
    return chain.build();
  }

  /// Returns the chain of a sent item in its target queue.
  public ItemChain arrived() {
    Builder chain = new Builder();
    chain.parent = parent;
    chain.part = part;
    return chain.build();
  }

  /// Returns the chain of a redriven item that starts again at step 0. Only a required part is
  /// still a part.
  public ItemChain revived() {
    Part required = part != null && part.required() ? part : null;
    Builder copy = new Builder(this);
    copy.part = required;
    copy.split = null;
    copy.ending = null;
    copy.send = null;
    copy.lastWait = null;
    copy.hadCheckpoints = false;
    copy.earlierQueues = partQueues();
    copy.handler = null;
    copy.undoneRuns = isUndone() ? undoneRuns + 1 : undoneRuns;
    return copy.build();
  }

  /// Returns the chain of a redriven item that continues at the step at which it died.
  public ItemChain resumed() {
    return split == null ? revived() : revived().with(split);
  }

  /// Whether a dead letter would repeat work if it started again.
  public boolean hasProgress() {
    return split != null || hadCheckpoints;
  }

  /// Whether this is a handler's job whose failed job had checkpoints.
  public boolean readsFailedJob() {
    return failedJob != null && failedJob.hadCheckpoints();
  }

  /// Whether a final failure handler was started for the job, which therefore cannot be resumed.
  public boolean isUndone() {
    return handler != null && handler.undoes();
  }

  public ItemChain with(Handler given) {
    Builder copy = new Builder(this);
    copy.handler = given;
    return copy.build();
  }

  public ItemChain with(Split given) {
    Builder copy = new Builder(this);
    copy.split = given;
    return copy.build();
  }

  public ItemChain with(Ending given) {
    Builder copy = new Builder(this);
    copy.ending = given;
    return copy.build();
  }

  public ItemChain with(Wait given) {
    Builder copy = new Builder(this);
    copy.lastWait = given;
    return copy.build();
  }

  /// Returns a copy in which [#hadCheckpoints] is true.
  public ItemChain withCheckpoints() {
    Builder copy = new Builder(this);
    copy.hadCheckpoints = true;
    return copy.build();
  }

  public ItemChain plus(Failure failure) {
    List<Failure> last = append(failures, failure, FAILURES_MAX);
    Builder copy = new Builder(this);
    copy.failures = last;
    return copy.build();
  }

  public ItemChain plus(Event event) {
    List<Event> last = append(events, event, EVENTS_MAX);
    Builder copy = new Builder(this);
    copy.events = last;
    return copy.build();
  }

  private static <T> List<T> append(List<T> list, T last, int max) {
    return Stream.concat(list.stream(), Stream.of(last))
        .skip(Math.max(0, list.size() + 1 - max))
        .toList();
  }

  /// Returns the queues to which the job has ever sent parts. See [PartQueues].
  public List<String> partQueues() {
    if (split == null) {
      return earlierQueues;
    }
    List<String> unlisted =
        split.targets().equals(PartTargets.UNKNOWN) ? List.of(PartQueues.ANY) : List.of();
    return PartQueues.bounded(
        Stream.of(split.queues(), earlierQueues, unlisted).flatMap(List::stream));
  }

  /// Returns a copy that keeps its [#partQueues] even if its next split does not list them.
  public ItemChain rememberingPartQueues() {
    Builder copy = new Builder(this);
    copy.earlierQueues = partQueues();
    return copy.build();
  }

  /// Returns a copy whose future parts are not affected by a cancellation of its earlier parts.
  public ItemChain inNextRun() {
    Builder copy = new Builder(this);
    copy.run = partQueues().isEmpty() ? run : run + 1;
    return copy.build();
  }

  /// Returns how often the item has split.
  public int step() {
    return split == null ? 0 : split.step();
  }

  /// Returns the wait that the item began at `position`, or null. An item of a group does not move
  /// when its wait ends, so the caller must also check that such an item is still delayed.
  public @Nullable Wait waitAt(long position) {
    return lastWait != null && lastWait.position() == position ? lastWait : null;
  }

  /// Whether an encoded [ItemExtra] may have a [#split]. This is much cheaper than decoding it.
  public static boolean mayHaveSplit(byte @Nullable [] extra) {
    return contains(extra, "\"split\"");
  }

  /// Whether an encoded [ItemExtra] is that of a required part, or of a dead letter that had
  /// checkpoints. Most items are not decoded to find out.
  public static boolean needsJobFormat(byte @Nullable [] extra) {
    if (!contains(extra, "\"required\"") && !contains(extra, "\"had_checkpoints\"")) {
      return false;
    }
    ItemChain chain = ItemExtra.decode(extra).chain();
    return chain.hadCheckpoints || (chain.part != null && chain.part.required());
  }

  /// Whether an encoded [ItemExtra] is that of a [Part#required] part.
  public static boolean isRequiredPart(byte @Nullable [] extra) {
    Part part = contains(extra, "\"required\"") ? ItemExtra.decode(extra).chain().part : null;
    return part != null && part.required();
  }

  /// Like [#mayHaveSplit], for a [#part].
  public static boolean mayHavePart(byte @Nullable [] extra) {
    return contains(extra, "\"part\"");
  }

  /// Like [#mayHaveSplit], for a [Send#unique] or an [ItemFlow#uniqueKey].
  public static boolean mayBeUnique(byte @Nullable [] extra) {
    return contains(extra, "\"unique");
  }

  private static boolean contains(byte @Nullable [] extra, String text) {
    return extra != null && new String(extra, StandardCharsets.ISO_8859_1).contains(text);
  }

  /// A mutable copy, so that a method names only the components that it changes.
  static final class Builder {
    @Nullable Parent parent;
    @Nullable Part part;
    @Nullable Split split;
    List<Failure> failures = List.of();
    @Nullable Ending ending;
    @Nullable Send send;
    List<Event> events = List.of();
    @Nullable Wait lastWait;
    boolean hadCheckpoints;
    List<String> earlierQueues = List.of();
    @Nullable Handler handler;
    @Nullable FailedJob failedJob;
    int undoneRuns;
    int run;

    Builder() {}

    Builder(ItemChain from) {
      parent = from.parent;
      part = from.part;
      split = from.split;
      failures = from.failures;
      ending = from.ending;
      send = from.send;
      events = from.events;
      lastWait = from.lastWait;
      hadCheckpoints = from.hadCheckpoints;
      earlierQueues = from.earlierQueues;
      handler = from.handler;
      failedJob = from.failedJob;
      undoneRuns = from.undoneRuns;
      run = from.run;
    }

    ItemChain build() {
      return new ItemChain(
          parent,
          part,
          split,
          failures,
          ending,
          send,
          events,
          lastWait,
          hadCheckpoints,
          earlierQueues,
          handler,
          failedJob,
          undoneRuns,
          run);
    }
  }
}
