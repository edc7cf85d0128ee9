package io.querator.queue.damage;

import io.querator.queue.AddCommand;
import io.querator.queue.CheckpointRequest;
import io.querator.queue.Command;
import io.querator.queue.ControlCommand;
import io.querator.queue.InspectCommand;
import io.querator.queue.ItemId;
import io.querator.queue.JobCommand;
import io.querator.queue.TransferCommand;
import io.querator.storage.catalog.Subscription;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Position;
import io.querator.storage.item.Subqueue;
import io.querator.storage.state.StateKey;
import io.querator.storage.state.StateKind;
import io.querator.storage.state.SubscriptionCursor;
import io.querator.storage.state.checkpoint.CheckpointIndex;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The known damage of one partition, and the work that must wait because of it. Immutable.
public final class Damage {
  static final Damage NONE = new Damage(Map.of(), Map.of(), Map.of());

  record Row(ItemHead head, DamageReport report) {}

  /// @param deadline by the database's clock
  record Lease(long deadline, DamageReport report) {}

  /// By position.
  final Map<Long, Row> rows;

  final Map<StateKey, DamageReport> records;

  /// By id.
  final Map<Long, Lease> leases;

  private final Set<Long> groups;
  private final Set<String> jobs;
  private final Set<StateKind> kinds;
  private final long deliveriesFrom;

  Damage(Map<Long, Row> rows, Map<StateKey, DamageReport> records, Map<Long, Lease> leases) {
    this.rows = Map.copyOf(rows);
    this.records = Map.copyOf(records);
    this.leases = Map.copyOf(leases);
    groups =
        heads()
            .filter(ItemHead::hasGroup)
            .map(row -> Subqueue.key(row.subqueue()))
            .collect(Collectors.toSet());
    jobs =
        records.keySet().stream()
            .filter(key -> key.kind().isCheckpoint())
            .map(CheckpointIndex::originOf)
            .collect(Collectors.toSet());
    kinds = records.keySet().stream().map(StateKey::kind).collect(Collectors.toSet());
    deliveriesFrom =
        kinds.contains(StateKind.TOMBSTONE) || kinds.contains(StateKind.CANCEL_MARK)
            ? Long.MAX_VALUE
            : leases.values().stream().mapToLong(Lease::deadline).max().orElse(Long.MIN_VALUE);
  }

  Damage withRows(Map<Long, Row> changed) {
    return changed.equals(rows) ? this : new Damage(changed, records, leases);
  }

  Damage withRecords(Map<StateKey, DamageReport> changed) {
    return changed.equals(records) ? this : new Damage(rows, changed, leases);
  }

  Damage withLeases(Map<Long, Lease> changed) {
    return changed.equals(leases) ? this : new Damage(rows, records, changed);
  }

  public int size() {
    return rows.size() + records.size() + leases.size();
  }

  public boolean isEmpty() {
    return size() == 0;
  }

  public List<DamageReport> reports() {
    return Stream.of(
            records.values().stream(),
            leases.values().stream().map(Lease::report),
            rows.values().stream().map(Row::report))
        .flatMap(some -> some.sorted(Comparator.comparing(DamageReport::cause)))
        .toList();
  }

  /// Returns the damaged rows of the item table.
  public Stream<ItemHead> heads() {
    return rows.values().stream().map(Row::head);
  }

  public @Nullable ItemHead head(long position) {
    Row row = rows.isEmpty() ? null : rows.get(position);
    return row == null ? null : row.head();
  }

  public boolean has(long position) {
    return head(position) != null;
  }

  public boolean has(StateKey key) {
    return records.containsKey(key);
  }

  /// Returns the damaged row with this id, or null. The caller must check the partition.
  public @Nullable ItemHead find(ItemId id) {
    ItemHead head = head(id.position());
    return head != null && id.names(head) ? head : null;
  }

  /// Lowers the position number `mark`, so that no damaged row of `kind` is below it.
  public long limit(long mark, Predicate<ItemHead> kind) {
    return rows.isEmpty()
        ? mark
        : heads()
            .filter(kind)
            .mapToLong(row -> Position.number(row.position()))
            .reduce(mark, Math::min);
  }

  // The work that waits

  /// Whether an item of the subqueue's group is damaged, which the others must not overtake.
  public boolean holdsGroup(long subqueue) {
    return !groups.isEmpty() && groups.contains(Subqueue.key(subqueue));
  }

  /// Whether a checkpoint of the job is damaged, so that the job would repeat a step.
  public boolean holdsJob(String origin) {
    return jobs.contains(origin);
  }

  public boolean holdsJobs() {
    return !jobs.isEmpty();
  }

  /// Whether the partition must send no rows, because they may have been sent or cancelled.
  public boolean holdsTransfers() {
    return kinds.contains(StateKind.TRANSFER_BATCH)
        || kinds.contains(StateKind.TRANSFER_START)
        || kinds.contains(StateKind.TOMBSTONE);
  }

  /// Whether no lease may end, because its job may have been cancelled.
  public boolean holdsLeases() {
    return kinds.contains(StateKind.CANCEL_MARK);
  }

  /// Whether the copy of a damaged summary is stored. The rebuilt summary does not say which
  /// definition of the queue the earlier owners knew.
  public boolean hasRebuiltSummary() {
    return kinds.contains(StateKind.CHAIN_SUMMARY);
  }

  /// Whether all kept items must stay, because a subscription may not have copied them, or because
  /// a newer definition of the queue may keep them for longer.
  public boolean holdsKeptItems() {
    return kinds.contains(StateKind.SUBSCRIPTION_CURSOR) || hasRebuiltSummary();
  }

  /// Whether the subscription must wait, because its cursor is damaged.
  public boolean holds(Subscription subscription) {
    return holdsKeptItems() && has(SubscriptionCursor.key(subscription.id()));
  }

  /// Whether the result of `command` depends on a damaged record.
  public boolean holds(Command<?> command) {
    if (holdsLeases() && !ignoresLeases(command)) {
      return true;
    }
    return switch (command) {
      case TransferCommand.Accept accept -> has(accept.sender().receiptKey());
      case TransferCommand.AcceptOutbox accept ->
          has(new StateKey(StateKind.OUTBOX_RECEIPT, accept.outbox()));
      case TransferCommand.IsSettled _ -> holdsTransfers();
      case JobCommand.Checkpoints<?>(CheckpointRequest.Signal signal) -> holdsJob(signal.origin());
      case JobCommand.Checkpoints<?>(CheckpointRequest.ClearStep step) -> holdsJob(step.origin());
      case JobCommand.Checkpoints<?>(CheckpointRequest.IndexOf job) -> holdsJob(job.origin());
      default -> false;
    };
  }

  /// Whether `command` neither ends a lease, nor needs to know if a leased job is cancelled. A
  /// unique item needs to know, because it is not a duplicate of a cancelled job.
  private static boolean ignoresLeases(Command<?> command) {
    return switch (command) {
      case AddCommand.Produce produce ->
          produce.newItems().stream().allMatch(item -> item.unique() == null);
      case TransferCommand.AcceptOutbox accept -> ignoresLeases(accept.produce());
      case AddCommand.AtAffinityKey<?> routed -> ignoresLeases(routed.brought());
      case AddCommand.FindKey _,
          AddCommand.FindAffinityKeys _,
          ControlCommand.Configure _,
          ControlCommand.ChangePart _,
          ControlCommand.Reload _,
          TransferCommand.WakeDead _,
          TransferCommand.IsSettled _,
          TransferCommand.Cursors _,
          InspectCommand.Holders _ ->
          true;
      default -> false;
    };
  }

  /// Returns the time before which no item may be leased, by the database's clock.
  public long deliveriesFrom() {
    return deliveriesFrom;
  }
}
