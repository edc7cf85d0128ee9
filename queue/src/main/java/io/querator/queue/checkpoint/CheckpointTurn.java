package io.querator.queue.checkpoint;

import static java.util.Objects.requireNonNull;

import io.querator.queue.CheckpointRequest;
import io.querator.queue.Command;
import io.querator.queue.DropReason;
import io.querator.queue.ItemId;
import io.querator.queue.JobCommand;
import io.querator.queue.LeaseCommand;
import io.querator.queue.WriteResult;
import io.querator.queue.checkpoint.TurnRecords.Name;
import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.PartitionStore;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Position;
import io.querator.storage.item.StoredItem;
import io.querator.storage.job.JobRules;
import io.querator.storage.state.checkpoint.CheckpointIndex;
import io.querator.storage.state.checkpoint.CheckpointRecord;
import io.querator.storage.state.checkpoint.Round;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Adds checkpoints and signals to a turn. Owned by the partition loop; lives for one turn. Its
/// methods may block.
///
/// The loop puts a signal and the wait for it into an order, so no wake-up is lost. If the signal
/// is first, [#hasSignal] finds it and the job does not wait. If the wait is first, the signal's
/// commit also wakes the job. If the job has moved since the sender looked it up, the signal is
/// refused, and the sender looks again.
public final class CheckpointTurn {
  private final TurnContext turn;
  private final PartitionMemory memory;
  private final TurnRecords records;
  private final CheckpointWriter writer;

  /// The rows for which the turn's commands have signals or clear steps, by position.
  private Map<Long, ItemHead> recipients = Map.of();

  /// The chains of those recipients whose phase depends on it.
  private Map<Long, ItemChain> chainsOfRecipients = Map.of();

  /// The rows that [#needsReleaseCheck] is true for, by position.
  private Map<Long, ItemExtra> released = Map.of();

  /// The names of the signals that this turn has stored for each row.
  private final Map<ItemHead, Set<String>> signalled = new LinkedHashMap<>();

  public CheckpointTurn(PartitionStore store, TurnContext turn) {
    this.turn = turn;
    memory = turn.memory();
    records = new TurnRecords(store, turn);
    writer = new CheckpointWriter(turn, records);
  }

  /// Whether `command` must be passed to [#prepare].
  public static boolean concerns(Command<?> command, PartitionMemory memory) {
    return command instanceof JobCommand.Checkpoints<?>
        || (memory.checkpoints.inUse
            && (command instanceof LeaseCommand.Split || command instanceof LeaseCommand.Release));
  }

  /// Reads what all `commands` need, with one query for each kind of record that is not cached.
  public void prepare(List<Command<?>> commands) {
    List<ItemId> leased =
        commands.stream().flatMap(CheckpointTurn::leaseIds).filter(this::isLeased).toList();
    records.prefetchOrigins(leased);
    List<String> jobs = new ArrayList<>(leased.stream().map(records::origin).toList());
    List<Name> names = new ArrayList<>();
    List<Long> positions = new ArrayList<>();
    Map<Long, ItemHead> heads = new HashMap<>();
    Set<Long> toCheck = new HashSet<>();
    for (Command<?> command : commands) {
      switch (command) {
        case JobCommand.Checkpoints<?>(CheckpointRequest.Write write) when isLeased(write.id()) -> {
          names.add(Name.of(records.origin(write.id()), write.checkpoint()));
          if (needsReleaseCheck(write)) {
            toCheck.add(write.id().position());
          }
        }
        case JobCommand.Checkpoints<?>(CheckpointRequest.Signal signal) -> {
          jobs.add(signal.origin());
          names.add(Name.of(signal.origin(), signal.checkpoint()));
          ItemHead running = isLeased(signal.id()) ? memory.leases.find(signal.id()) : null;
          if (running == null) {
            positions.add(signal.id().position());
          } else {
            heads.put(running.position(), running);
          }
        }
        case JobCommand.Checkpoints<?>(CheckpointRequest.ClearStep step) ->
            positions.add(step.id().position());
        case JobCommand.Checkpoints<?>(CheckpointRequest.IndexOf job) -> jobs.add(job.origin());
        case LeaseCommand.Split(var id, var request) when isLeased(id) ->
            names.addAll(signals(id, request.until()));
        default -> {}
      }
    }
    records.prefetchIndexes(jobs);
    records.prefetch(names);
    heads.putAll(turn.rows().heads(positions));
    recipients = heads;
    chainsOfRecipients =
        turn.chain()
            .chains(
                recipients.values().stream()
                    .filter(row -> row.isKept() || turn.rows().isDelayed(row))
                    .toList());
    released = turn.chain().extras(List.copyOf(toCheck));
  }

  private static Stream<ItemId> leaseIds(Command<?> command) {
    return switch (command) {
      case JobCommand.Checkpoints<?>(CheckpointRequest.Write write) -> Stream.of(write.id());
      case JobCommand.Checkpoints<?>(CheckpointRequest.IndexOfLeased job) -> Stream.of(job.id());
      case LeaseCommand.Split split -> Stream.of(split.id());
      case LeaseCommand.Release release -> release.ids().stream();
      default -> Stream.of();
    };
  }

  /// Executes a request, and returns the type of result that it declares.
  public Object answer(CheckpointRequest<?> request) {
    Object result = execute(request);
    if (result == WriteResult.Refused.OUTDATED_ID) {
      // A newer owner may know the id, while this one has not learned of its replacement.
      turn.proveOwnership();
    }
    return result;
  }

  private Object execute(CheckpointRequest<?> request) {
    return switch (request) {
      case CheckpointRequest.Write write ->
          isFromEarlierLease(write) ? WriteResult.Refused.OUTDATED_ID : write(write);
      case CheckpointRequest.Signal signal -> signal(signal);
      case CheckpointRequest.ClearStep step -> clear(step);
      case CheckpointRequest.IndexOf(var origin) -> records.index(origin);
      case CheckpointRequest.IndexOfLeased(var id) ->
          Optional.of(id).filter(this::isLeased).map(records::origin).map(records::index);
    };
  }

  /// Previous release: while its nodes are in the cluster, a released job can keep its id.
  private boolean needsReleaseCheck(CheckpointRequest.Write write) {
    return write.releases().isPresent() && memory.releases.hasRepeatedId(write.id().position());
  }

  private boolean isFromEarlierLease(CheckpointRequest.Write write) {
    long position = write.id().position();
    ItemExtra row = released.get(position);
    return row != null
        && needsReleaseCheck(write)
        && write.releases().getAsInt() != row.releases() + memory.releases.of(position);
  }

  private boolean isLeased(ItemId id) {
    return id.partition().equals(memory.key()) && memory.leases.find(id) != null;
  }

  private WriteResult write(CheckpointRequest.Write write) {
    if (memory.leasedAs(write.id()) == null) {
      return WriteResult.Refused.OUTDATED_ID;
    }
    String origin = records.origin(write.id());
    memory.checkpoints.remember(write.id().position(), records.index(origin));
    WriteResult result = writer.write(origin, write.checkpoint(), write.replace());
    // A finished step is written once. SDKs write the record of a failed attempt with `replace`.
    boolean isProgress =
        !write.replace() && result instanceof WriteResult.Stored stored && stored.created();
    if (isProgress && memory.hasFlow()) {
      memory.flow().clearStrikes(write.id().position(), turn.changes());
    }
    return result;
  }

  private WriteResult signal(CheckpointRequest.Signal signal) {
    CheckpointRecord earlier = records.find(Name.of(signal.origin(), signal.checkpoint()));
    if (earlier != null) {
      return new WriteResult.Stored(earlier, false);
    }
    ItemHead head = recipients.get(signal.id().position());
    if (head == null
        || !signal.id().names(head)
        || !isPresent(head)
        || !JobRules.signal(
            turn.phases().of(head, chainOf(head)), isResumable(signal.origin(), chainOf(head)))) {
      return WriteResult.Refused.OUTDATED_ID;
    }
    WriteResult result = writer.write(signal.origin(), signal.checkpoint(), false);
    if (result instanceof WriteResult.Stored) {
      signalled.computeIfAbsent(head, _ -> new HashSet<>()).add(signal.checkpoint().name());
    }
    return result;
  }

  private boolean clear(CheckpointRequest.ClearStep step) {
    ItemHead head = recipients.get(step.id().position());
    return head != null
        && step.id().names(head)
        && isPresent(head)
        && JobRules.rerunStep(
            turn.phases().of(head, chainOf(head)), isResumable(step.origin(), chainOf(head)))
        && writer.clear(step);
  }

  /// Whether a recipient is still at its position.
  private boolean isPresent(ItemHead row) {
    return row.isKept()
        ? !turn.changes().takes(row.position())
        : memory.leases.holds(row.position()) || turn.rows().waits(row);
  }

  /// Without earlier checkpoints, a redrive would restart the job and so discard the signal. Nor
  /// would the signal be deleted together with the job's kept row.
  private boolean isResumable(String origin, ItemChain chain) {
    ItemChain.Ending ending = chain.ending();
    boolean wasDropped =
        ending != null
            && ending.reason().equals(TurnContext.text(DropReason.EXPIRED))
            && turn.settings().dropsExpired();
    return !turn.settings().dropsDead()
        && !wasDropped
        && !chain.isUndone()
        && !records.index(origin).isEmpty();
  }

  private ItemChain chainOf(ItemHead recipient) {
    return chainsOfRecipients.getOrDefault(recipient.position(), ItemChain.NONE);
  }

  // Waiting

  /// Whether a job that is about to wait already has one of these signals.
  public boolean hasSignal(ItemHead head, List<String> names) {
    return memory.checkpoints.inUse
        && signals(ItemId.of(memory.key(), head), names).stream()
            .anyMatch(name -> records.find(name) != null);
  }

  private List<Name> signals(ItemId leased, List<String> names) {
    return names.stream()
        .map(name -> new Name(records.origin(leased), true, name, Round.NONE))
        .toList();
  }

  /// Returns the jobs that wait for a signal which this turn has stored. Must be called after the
  /// turn's commands.
  public List<ItemHead> toWake() {
    return signalled.keySet().stream()
        .filter(turn.rows()::isDelayed)
        .filter(this::isAwaited)
        .toList();
  }

  private boolean isAwaited(ItemHead head) {
    ItemChain.Wait wait = chainOf(head).waitAt(head.position());
    return wait != null && !Collections.disjoint(wait.signals(), signalled.get(head));
  }

  // The life of a job

  /// Returns the items that are being leased, with a flag on those that have checkpoints.
  public List<StoredItem> withFlags(List<StoredItem> items) {
    Map<Long, String> origins = CheckpointReader.origins(memory.key(), items);
    for (StoredItem item : items) {
      if (turn.changes().inserted(item.position()) != null && item.extra().origin().isEmpty()) {
        records.addNewJob(requireNonNull(origins.get(item.position())));
      }
    }
    records.prefetchIndexes(origins.values());
    List<StoredItem> flagged = new ArrayList<>(items.size());
    for (StoredItem item : items) {
      CheckpointIndex index = records.index(requireNonNull(origins.get(item.position())));
      memory.checkpoints.remember(item.position(), index);
      flagged.add(CheckpointReader.withFlag(item, index));
    }
    return flagged;
  }

  /// Whether a leased job has checkpoints.
  public boolean existFor(ItemHead leased) {
    return memory.checkpoints.inUse
        && !records.index(records.origin(ItemId.of(memory.key(), leased))).isEmpty();
  }

  /// Returns those of `origins` whose jobs have checkpoints.
  public Set<String> existFor(Collection<String> origins) {
    records.prefetchIndexes(origins);
    return origins.stream()
        .filter(origin -> !records.index(origin).isEmpty())
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /// Discards the checkpoints of jobs that are deleted or that start again.
  public void discard(Collection<String> origins) {
    for (String origin : existFor(origins)) {
      // A command always has room to hide them at once. After a large deletion, the sweep does it.
      if (turn.changes().hasRoomForState()) {
        records.put(records.index(origin).discarded());
      }
      memory.checkpoints.sweep.add(origin, writer.nextNumber(), turn.changes());
    }
  }

  /// Discards the checkpoints that a job had when it ended, because its kept row is deleted.
  public void discardKept(String origin, ItemHead kept) {
    memory.checkpoints.sweep.add(origin, Position.number(kept.position()), turn.changes());
  }

  /// Deletes a page of discarded checkpoints. Must be called before the turn's commands.
  public void sweep() {
    memory.checkpoints.sweep.step(turn, records);
  }
}
