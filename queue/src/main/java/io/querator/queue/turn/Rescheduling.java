package io.querator.queue.turn;

import io.querator.queue.ItemId;
import io.querator.queue.JobCommand;
import io.querator.queue.flow.dedup.UniqueKeys;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.item.ItemHead;
import io.querator.storage.job.JobRules;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Executes [JobCommand.Reschedule]. An item is treated as if it had been produced for the new
/// time, except that an item of a group that has already started stays first in its group. Owned by
/// the partition loop; lives for one command.
record Rescheduling(TurnContext turn, RemovalCommands rows) {

  /// What a move needs to know from an item's `extra`.
  private record Candidate(ItemHead head, ItemFlow flow, boolean hasStarted) {}

  /// @return the ids of the items that cannot be moved
  List<ItemId> run(JobCommand.Reschedule command) {
    Set<ItemId> skipped = new LinkedHashSet<>(command.ids());
    List<Candidate> candidates =
        read(skipped.stream().flatMap(id -> Stream.ofNullable(find(id))).toList());
    Map<KeyHash, KeyEntry> keys =
        UniqueKeys.read(candidates.stream().map(Candidate::flow).toList(), turn);
    long at = Math.max(command.at(), turn.now());
    for (Candidate item : candidates) {
      skipped.remove(ItemId.of(turn.memory().key(), item.head));
      if ((at > turn.now() || isDelayed(item.head)) && !turn.defers(item.head)) {
        move(item, at, keys);
      }
    }
    return List.copyOf(skipped);
  }

  private @Nullable ItemHead find(ItemId id) {
    ItemHead head =
        id.partition().equals(turn.memory().key()) ? rows.unleased(id.position()) : null;
    return head != null && id.names(head) ? head : null;
  }

  /// Leaves out the items that cannot be moved.
  private List<Candidate> read(List<ItemHead> heads) {
    List<Candidate> candidates = new ArrayList<>();
    turn.chain()
        .withExtras(
            heads,
            (head, extra) -> {
              if (JobRules.reschedule(turn.phases().of(head, extra.chain()))) {
                boolean hasStarted =
                    head.attempts() > 0
                        || extra.chain().step() > 0
                        || extra.chain().waitAt(head.position()) != null
                        || blocksGroup(head);
                // A dead letter does not wait in its group.
                ItemFlow flow =
                    extra.death().equals(ItemExtra.Death.NONE) ? extra.flow() : ItemFlow.PLAIN;
                candidates.add(new Candidate(head, flow, hasStarted));
              }
            });
    return candidates;
  }

  private boolean isDelayed(ItemHead head) {
    return head.isScheduled() || blocksGroup(head);
  }

  private boolean blocksGroup(ItemHead head) {
    return head.hasGroup() && turn.memory().flow().groups.delayOf(head.position()) != null;
  }

  private void move(Candidate item, long at, Map<KeyHash, KeyEntry> keys) {
    ItemHead head = item.head;
    boolean hasMarker =
        head.hasGroup() && turn.memory().flow().groups.place(head.position()) != head.position();
    rows.takeUnleased(head);
    if (hasMarker && item.hasStarted) {
      turn.delayGroup(head, at);
    } else {
      turn.pin(item.flow.subqueue(), at, 0);
      UniqueKeys.rescheduled(item.flow, head, turn.reschedule(head, at), keys, turn);
    }
  }
}
