package io.querator.queue.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.ItemId;
import io.querator.storage.Batch;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.Position;
import io.querator.storage.item.StoredItem;
import io.querator.storage.state.PartReport;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// What the workers of a [ChainHistory] have asked for, and what the store has committed. Every
/// payload, result and memo is a unique name.
final class ChainLedger {
  /// Whether a call has taken effect, as far as its caller knows.
  enum Effect {
    YES,
    NO,
    UNKNOWN
  }

  /// A complete or a split.
  ///
  /// @param name the result or the memo
  /// @param item the payload of the leased item
  /// @param sent the payloads of the follow-ups or parts
  /// @param until for a split, the earliest time at which its timeout can end
  record Call(String name, String item, int step, List<String> sent, long until, Effect effect) {}

  private final Map<String, Call> calls = new HashMap<>();

  /// By payload, the queues in which a new row was inserted.
  private final Map<String, List<String>> arrivals = new HashMap<>();

  /// The follow-ups and parts that have died before they arrived.
  private final Map<String, Integer> undelivered = new HashMap<>();

  private final Map<List<Object>, Integer> lastInOrder = new HashMap<>();
  private final Set<List<Object>> endedSteps = new HashSet<>();
  private final Set<String> sentToDeletedQueue = new HashSet<>();
  private final List<String> problems = new ArrayList<>();

  /// The payloads of the kept items that a subscription selects, each with its place in their
  /// order.
  private final Map<String, Integer> selected = new HashMap<>();

  int joinsContinued;
  int joinsRemembered;

  /// How many batches of copies without outgoing rows were opened.
  int copyBatches;

  /// How many commits have written the copies of such a batch as outgoing rows.
  int copyBatchesRewritten;

  static String payload(ItemContent content) {
    return new String(content.payload(), UTF_8);
  }

  void called(Call call) {
    calls.put(call.name(), call);
    if (call.effect() == Effect.YES) {
      assertThat(endedSteps.add(List.of(call.item(), call.step())))
          .as("step %s of %s has ended only once", call.step(), call.item())
          .isTrue();
    }
  }

  void mayBeLostWithItsQueue(String payload) {
    sentToDeletedQueue.add(payload);
  }

  /// Records the items that a commit has added. This runs inside a partition loop, which would
  /// swallow an exception, so problems are reported by [#check].
  void committed(String queue, Batch batch) {
    for (StoredItem row : newItems(queue, batch)) {
      String payload = payload(row.content());
      ItemExtra extra = row.extra();
      if (queue.equals(ChainHistory.DEAD)) {
        if (extra.chain().send() != null) {
          undelivered.merge(payload, 1, Integer::sum);
        }
        continue;
      }
      List<String> queues = arrivals.computeIfAbsent(payload, _ -> new ArrayList<>());
      if (queues.contains(queue)) {
        problems.add(payload + " has arrived twice in " + queue);
      }
      queues.add(queue);
      ItemChain.Parent parent = extra.chain().parent();
      if (parent != null && !extra.flow().group().isEmpty()) {
        int number =
            queue.equals(ChainHistory.COPIES)
                ? selected.getOrDefault(payload, 0)
                : Integer.parseInt(payload.substring(1));
        Integer before =
            lastInOrder.put(
                List.of(ItemId.parse(parent.origin()).partition(), queue, extra.flow().group()),
                number);
        if (before != null && before > number) {
          problems.add(payload + " has been overtaken in " + queue);
        }
      }
    }
  }

  /// Returns the items that a commit adds, in the order of their arrival. A topic stores most of
  /// them as kept rows at once.
  private static List<StoredItem> newItems(String queue, Batch batch) {
    return batch.items().stream()
        .filter(
            row -> row.head().isItem() || (row.head().isKept() && queue.equals(ChainHistory.TOPIC)))
        .sorted(
            Comparator.comparingLong(row ->
                Position.number(
                    row.head().isKept()
                        ? ItemId.parse(row.extra().origin()).position()
                        : row.position())))
        .toList();
  }

  /// Records that a subscription must copy an item, after those that were selected before it.
  void select(String payload) {
    selected.putIfAbsent(payload, selected.size());
  }

  Set<String> selected() {
    return selected.keySet();
  }

  void check() {
    assertThat(problems).isEmpty();
  }

  /// Checks an item that was leased after a split.
  void continued(ItemChain.Split split, List<PartReport> parts, long now) {
    joinsContinued++;
    Call call = requireNonNull(calls.get(split.memo()));
    assertThat(call.effect()).as("the split has taken effect").isNotEqualTo(Effect.NO);
    assertThat(split.step()).isEqualTo(call.step() + 1);
    assertThat(split.total()).isEqualTo(call.sent().size());
    assertThat(parts.stream().map(PartReport::part))
        .as("each part has ended once")
        .doesNotHaveDuplicates()
        .isSorted();
    assertThat(parts).as("the counts match the parts").hasSize(split.completed() + split.failed());
    List<PartReport> completed =
        parts.stream().filter(part -> part.ending().isCompleted()).toList();
    assertThat(completed).hasSize(split.completed());
    for (PartReport part : completed) {
      checkResult(call.sent().get(part.part()), part.ending().result());
    }
    if (parts.size() < split.total()) {
      assertThat(now)
          .as("an item continues without all its parts only at its timeout")
          .isGreaterThanOrEqualTo(call.until());
    }
  }

  /// Checks that a result comes from a call that may have completed `item`.
  void checkResult(String item, String result) {
    Call call = requireNonNull(calls.get(result), result);
    assertThat(call.item()).as("the part that has a result").isEqualTo(item);
    assertThat(call.effect()).isNotEqualTo(Effect.NO);
  }

  int copies() {
    return (int)
        arrivals.values().stream().filter(queues -> queues.contains(ChainHistory.COPIES)).count();
  }

  boolean wasCopied(String payload) {
    return arrivals.getOrDefault(payload, List.of()).contains(ChainHistory.COPIES);
  }

  /// Checks, at rest, that each call has had its whole effect or none.
  void checkAllHaveArrived() {
    for (Call call : calls.values()) {
      Set<Integer> counts = call.sent().stream().map(this::ends).collect(Collectors.toSet());
      Set<Integer> allowed =
          switch (call.effect()) {
            case YES -> Set.of(1);
            case NO -> Set.of(0);
            case UNKNOWN -> Set.of(0, 1);
          };
      assertThat(counts)
          .as("arrivals and deaths of the items of %s", call)
          .hasSizeLessThan(2)
          .isSubsetOf(allowed);
    }
  }

  /// An item that a deleted queue had accepted can also die, because its receipt is gone too.
  private int ends(String payload) {
    int ends = (arrivals.containsKey(payload) ? 1 : 0) + undelivered.getOrDefault(payload, 0);
    return sentToDeletedQueue.contains(payload) ? Math.min(1, ends) : ends;
  }
}
