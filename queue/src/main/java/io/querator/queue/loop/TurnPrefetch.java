package io.querator.queue.loop;

import io.querator.queue.AddCommand;
import io.querator.queue.Command;
import io.querator.queue.ControlCommand;
import io.querator.queue.FollowUp;
import io.querator.queue.InspectCommand;
import io.querator.queue.ItemId;
import io.querator.queue.JobCommand;
import io.querator.queue.LeaseCommand;
import io.querator.queue.RemovalCommand;
import io.querator.queue.TransferCommand;
import io.querator.queue.flow.affinity.ArrivalKeys;
import io.querator.queue.flow.dedup.ItemIdentity;
import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.PartitionStore;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.ReceivedRecord;
import io.querator.storage.state.UniqueRecord;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The keys and rows that a turn's commands refer to, read before the turn starts. This takes at
/// most one query for keys, and one query per [#HEADS_MAX] rows. Cached rows are read too, because
/// the turn may evict them before it reaches the command. A cancel takes a leased row from its
/// lease.
///
/// @param hasAskedKeys whether any command refers to a key
/// @param keys the keys that were found in the store
/// @param identities the identity of each unique item, which was computed to find its keys
/// @param heads the rows that were found, by position
public record TurnPrefetch(
    boolean hasAskedKeys,
    Map<KeyHash, KeyEntry> keys,
    Map<AddCommand.NewItem, ItemIdentity> identities,
    Map<Long, ItemHead> heads) {
  static final TurnPrefetch NONE = new TurnPrefetch(false, Map.of(), Map.of(), Map.of());

  /// How long an idempotency key is remembered.
  public static final int KEY_MINUTES = 15;

  private static final int HEADS_MAX = 10_000;

  /// Reads what `commands` need. Blocks.
  ///
  /// @param now microseconds since 1970
  static TurnPrefetch of(
      List<Submission<?>> commands, PartitionStore store, PartitionMemory memory, long now) {
    KeyLookup keys = new KeyLookup();
    Set<Long> positions = new HashSet<>();
    Map<Long, ItemHead> heads = new HashMap<>();
    for (Submission<?> submission : commands) {
      addKeys(submission.command, keys);
      switch (submission.command) {
        case RemovalCommand.ClearPage(var ids, _) ->
            ids.forEach(id -> addPosition(id, memory, positions));
        case JobCommand.Reschedule(var ids, _) ->
            ids.forEach(id -> addPosition(id, memory, positions));
        case JobCommand.RunNow(var ids, _) -> ids.forEach(id -> addPosition(id, memory, positions));
        case JobCommand.Cancel(var ids, _, _, _) -> {
          for (ItemId id : ids) {
            ItemHead head = id.partition().equals(memory.key()) ? memory.leases.find(id) : null;
            if (head == null) {
              addPosition(id, memory, positions);
            } else {
              heads.put(head.position(), head);
            }
          }
        }
        case RemovalCommand.Delete(var ids) ->
            ids.forEach(id -> addPosition(id, memory, positions));
        case RemovalCommand.DeleteUnfinished(var ids) ->
            ids.forEach(id -> addPosition(id, memory, positions));
        case RemovalCommand.Redrive(var items) ->
            items.forEach(item -> addPosition(item.id(), memory, positions));
        default -> {}
      }
    }
    if (keys.isEmpty() && positions.isEmpty() && heads.isEmpty()) {
      return NONE;
    }
    Map<KeyHash, KeyEntry> found = keys.read(store, memory, now);
    heads.putAll(heads(positions, store, memory));
    return new TurnPrefetch(!keys.isEmpty(), found, keys.identities, heads);
  }

  private static void addKeys(Command<?> command, KeyLookup keys) {
    switch (command) {
      case AddCommand.Produce(var items, _, var key, _) -> {
        if (key != null) {
          keys.requests.add(key.key());
        }
        for (AddCommand.NewItem item : items) {
          if (item.unique() != null) {
            keys.addUnique(item);
          } else {
            addUniqueKey(item.content(), keys);
          }
        }
      }
      case AddCommand.Import(var imports, _) ->
          imports.forEach(item -> {
            if (!item.sourceId().isEmpty()) {
              keys.unfiltered.add(TurnContext.sourceKey(item.sourceId()));
            }
            addUniqueKey(item.content(), keys);
          });
      case TransferCommand.Accept accept ->
          accept
              .transfers()
              .forEach(one -> {
                switch (one.reason()) {
                  case DEAD_LETTER, REDRIVE, CRON_RUN -> {
                    keys.unfiltered.add(TurnContext.sourceKey(one.item().sourceId()));
                    addUniqueKey(one.item().content(), keys);
                  }
                  case FOLLOW_UP -> addFollowUpKeys(one.item().content(), keys);
                  case REPORT, COPY -> {}
                }
              });
      case TransferCommand.AcceptOutbox accept -> addKeys(accept.produce(), keys);
      case TransferCommand.LegacyTakeDead(var dead) ->
          dead.forEach(item -> {
            keys.unfiltered.addAll(ReceivedRecord.hashes(item.sourceId()));
            addUniqueKey(item.content(), keys);
            keys.unfiltered.add(TurnContext.sourceKey(item.sourceId()));
          });
      case AddCommand.AtAffinityKey<?> atAffinityKey -> {
        addKeys(atAffinityKey.brought(), keys);
        List<KeyHash> arrivals =
            atAffinityKey.brought() instanceof AddCommand.Produce ? keys.requests : keys.unfiltered;
        for (int item = 0; item < atAffinityKey.items(); item++) {
          arrivals.addAll(ArrivalKeys.of(atAffinityKey, item));
        }
      }
      case AddCommand.FindAffinityKeys question -> keys.unfiltered.addAll(question.keys());
      case AddCommand.FindKey(var key) -> keys.unfiltered.add(key);
      case RemovalCommand.AwaitPurge(var sourceIds) ->
          sourceIds.forEach(id -> keys.unfiltered.add(TurnContext.sourceKey(id)));
      case LeaseCommand.Complete _,
          LeaseCommand.Retry _,
          LeaseCommand.Split _,
          JobCommand.Checkpoints<?> _,
          JobCommand.Watch _,
          TransferCommand.Cursors _,
          JobCommand.LeasedJoin _,
          JobCommand.JoinsInGroups _,
          JobCommand.ReportBlocked _,
          JobCommand.FailParts _,
          LeaseCommand.Release _,
          LeaseCommand.Extend _,
          LeaseCommand.CheckLeases _,
          JobCommand.Cancel _,
          JobCommand.CancelParts _,
          LeaseCommand.Next _,
          LeaseCommand.GiveBack _,
          RemovalCommand.Clear _,
          RemovalCommand.ClearPage _,
          TransferCommand.IsSettled _,
          TransferCommand.LegacyForgetDead _,
          RemovalCommand.Delete _,
          RemovalCommand.DeleteUnfinished _,
          JobCommand.RunNow _,
          JobCommand.Reschedule _,
          RemovalCommand.Redrive _,
          InspectCommand.Describe _,
          InspectCommand.LeasedRows _,
          InspectCommand.MarkedRows _,
          InspectCommand.KeptRows _,
          InspectCommand.Holders _,
          InspectCommand.WhoIsNext _,
          InspectCommand.Locate _,
          ControlCommand.Schedules<?> _,
          ControlCommand.Configure _,
          TransferCommand.WakeDead _,
          ControlCommand.ChangePart _,
          ControlCommand.Reload _ -> {}
    }
  }

  private static void addFollowUpKeys(ItemContent outgoing, KeyLookup keys) {
    if (ItemChain.mayBeUnique(outgoing.extra())) {
      addKeys(new AddCommand.Produce(List.of(FollowUp.arrived(outgoing)), 0, null), keys);
    }
  }

  private static void addUniqueKey(ItemContent item, KeyLookup keys) {
    if (ItemExtra.hasUniqueKey(item.extra())) {
      keys.unique.add(UniqueRecord.hash(ItemExtra.waitsWith(item.extra())));
    }
  }

  private static void addPosition(ItemId id, PartitionMemory memory, Set<Long> positions) {
    if (id.partition().equals(memory.key())) {
      positions.add(id.position());
    }
  }

  private static Map<Long, ItemHead> heads(
      Set<Long> positions, PartitionStore store, PartitionMemory memory) {
    Map<Long, ItemHead> heads = new HashMap<>();
    long[] sorted = positions.stream().mapToLong(Long::longValue).sorted().toArray();
    for (int from = 0; from < sorted.length; from += HEADS_MAX) {
      long[] page = Arrays.copyOfRange(sorted, from, Math.min(sorted.length, from + HEADS_MAX));
      memory
          .checkOwn(store.heads(memory.opened(), page))
          .forEach(head -> heads.put(head.position(), head));
    }
    return heads;
  }
}
