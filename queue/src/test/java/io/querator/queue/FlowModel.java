package io.querator.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.AddCommand.NewItem;
import io.querator.queue.model.Unique;
import io.querator.storage.Micros;
import io.querator.storage.catalog.FlowLimit;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.catalog.TenantRule;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.item.Subqueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What a partition with tenants, groups, limits and unique items must do, as a plain list. Knows
/// nothing of subqueues.
final class FlowModel {
  /// The `max_attempts` and `retry_delay_max` of a queue with strict order.
  static final int STRICT_ATTEMPTS = 3;

  static final Duration SPARED_DELAY = Duration.ofSeconds(20);

  enum State {
    SCHEDULED,
    WAITING,
    LEASED
  }

  static final class Item {
    final String text;
    final ItemFlow flow;
    State state;

    /// The last one that was told.
    ItemId id;

    /// When it is due, may go again, or its lease ends.
    private long until;

    private int attempts;
    private int call;
    private boolean seen;

    /// Whether it would have died without strict order.
    private boolean spared;

    private int releases;

    /// The attempt that must be the only one in its lease, or 0.
    private int isolatedAttempt;

    private Item(String text, ItemId id, long dueAt, long now) {
      this.text = text;
      this.id = id;
      flow = ItemExtra.decode(FlowHarness.content(text).extra()).flow();
      state = dueAt > now ? State.SCHEDULED : State.WAITING;
      until = dueAt;
    }

    private ItemFlow backlog() {
      return new ItemFlow(flow.priority(), flow.tenant(), "");
    }

    private boolean sharesGroup(Item other) {
      return !flow.group().isEmpty()
          && flow.group().equals(other.flow.group())
          && flow.tenant().equals(other.flow.tenant());
    }

    private boolean duplicates(Item other) {
      return sharesGroup(other)
          && (flow.uniqueKey().isEmpty() || flow.uniqueKey().equals(other.flow.uniqueKey()));
    }

    private boolean sharesSubqueue(Item other) {
      return backlog().equals(other.backlog()) && flow.group().equals(other.flow.group());
    }

    @Override
    public String toString() {
      return text + " " + state;
    }
  }

  /// In the order of their places.
  final List<Item> items = new ArrayList<>();

  /// By the ids of the deliveries whose leases have run out.
  private final Map<ItemId, Item> expired = new LinkedHashMap<>();

  /// Those of them that a reload or a clear may have forgotten.
  private final Set<ItemId> forgettable = new HashSet<>();

  private final Flow flow;
  private final boolean strict;
  private final Map<String, List<Long>> deliveries = new HashMap<>();
  private final Map<ItemFlow, Long> windows = new HashMap<>();
  private final Map<ItemFlow, Item> lastDelayed = new HashMap<>();
  private long now;
  private int calls;
  private long heldUntil;

  FlowModel(Flow flow, boolean strict, long now) {
    this.flow = flow;
    this.strict = strict;
    this.now = now;
  }

  Stream<Item> in(State state) {
    return items.stream().filter(item -> item.state == state);
  }

  void produced(String text, NewItem given, ItemId id, boolean duplicate) {
    Item item = new Item(text, id, given.enqueueAt(), now);
    Unique unique = given.unique();

    if (unique != null) {
      ItemFlow group = item.flow.withPriority(1);
      Optional<Item> waiting =
          !group.uniqueKey().isEmpty()
              ? newestWaiting(item)
              : in(State.SCHEDULED)
                  .filter(one -> one == lastDelayed.get(group))
                  .findFirst()
                  .or(() ->
                      in(State.WAITING)
                          .filter(item::sharesGroup)
                          .min(Comparator.comparingInt(one -> one.flow.priority())));
      boolean stands =
          switch (unique.during()) {
            case WAITING -> waiting.isPresent();
            case NOT_DONE -> waiting.isPresent() || in(State.LEASED).anyMatch(item::duplicates);
            case WITHIN -> windows.getOrDefault(group, 0L) > now;
          };
      boolean replaces = unique.replace() && waiting.isPresent();
      assertThat(duplicate).as("%s is a duplicate", text).isEqualTo(stands && !replaces);
      if (duplicate) {
        return;
      }
      if (replaces) {
        items.remove(waiting.get());
      }
      windows.merge(
          group, now + unique.windowMicros(), (before, after) -> before > now ? before : after);
      if (item.state == State.SCHEDULED || unique.during() == Unique.While.WITHIN) {
        lastDelayed.put(group, item);
      }
    }
    items.add(item);
  }

  /// The delayed item with the unique key of `item`, or else the last one that waits.
  private Optional<Item> newestWaiting(Item item) {
    return Stream.concat(in(State.WAITING), in(State.SCHEDULED))
        .filter(item::duplicates)
        .reduce((_, later) -> later);
  }

  /// @param byPriority whether memory has every subqueue, so that priorities are exact
  void leased(List<LeasedItem> lease, boolean byPriority) {
    calls++;
    for (LeasedItem got : lease) {
      String text = LoopHarness.payload(got);
      Item item =
          in(State.WAITING)
              .filter(one -> one.text.equals(text))
              .findFirst()
              .orElseThrow(() -> new AssertionError(text + " does not wait"));
      assertThat(obstacle(item)).as("what holds %s back", text).isEmpty();
      assertThat(got.attempts()).as("attempts of %s", text).isEqualTo(++item.attempts);
      if (item.attempts == item.isolatedAttempt) {
        assertThat(lease).as("the lease of the isolated %s", text).hasSize(1);
      }
      assertThat(got.extra().isolatedAttempt()).as("of %s", text).isEqualTo(item.isolatedAttempt);
      if (byPriority && item.flow.priority() > Subqueue.PRIORITY_FIRST && !isLifted(item)) {
        assertThat(
                due(other ->
                    other.flow.priority() < item.flow.priority() && !other.flow.tenant().isEmpty()))
            .as("passed over by %s", text)
            .isEmpty();
      }
      if (item.seen) {
        assertThat(got.id()).isNotEqualTo(item.id);
      }
      item.state = State.LEASED;
      item.id = got.id();
      item.until = got.deadline();
      item.call = calls;
      item.seen = true;
      checkRate("", flow.limit());
      checkRate(item.flow.tenant(), limit(item));
    }
    calls++;
  }

  /// With strict order, an item is as urgent as the most urgent one that waits behind it.
  private boolean isLifted(Item item) {
    return strict
        && in(State.WAITING)
            .anyMatch(
                other -> other.sharesGroup(item) && other.flow.priority() < item.flow.priority());
  }

  private void checkRate(String name, FlowLimit limit) {
    if (limit.rate() > 0) {
      List<Long> times = deliveries.computeIfAbsent(name, _ -> new ArrayList<>());
      times.add(now);
      for (int i = 0; i < times.size(); i++) {
        assertThat(times.size() - i - 1e-6)
            .as("deliveries of '%s'", name)
            .isLessThan(limit.tokensMax() + limit.rate() * (now - times.get(i)) / 1e6);
      }
    }
  }

  /// What a new call could certainly get of the items that are `wanted`.
  List<Item> due(Predicate<Item> wanted) {
    return in(State.WAITING)
        .filter(wanted)
        .filter(
            item -> flow.limit().rate() == 0 && limit(item).rate() == 0 && obstacle(item).isEmpty())
        .filter(item -> in(State.LEASED).noneMatch(item::sharesGroup))
        .toList();
  }

  /// The tenants that a group or a limit holds back, counted for each priority. Memory keeps them
  /// even if all their items are leased, since it reads on only when they may go.
  int tenantsHeldBack() {
    Set<ItemFlow> backlogs =
        items.stream()
            .filter(item -> item.state != State.SCHEDULED && !item.flow.tenant().isEmpty())
            .filter(item -> !item.flow.group().isEmpty() || !limit(item).equals(FlowLimit.NONE))
            .map(Item::backlog)
            .collect(Collectors.toCollection(HashSet::new));
    due(_ -> true).forEach(item -> backlogs.remove(item.backlog()));
    return backlogs.size();
  }

  private String obstacle(Item item) {
    if (now < heldUntil) {
      return "a hold";
    }
    int ofQueue = 0;
    int ofTenant = 0;
    int ofGroup = 0;
    boolean before = true;
    for (Item other : items) {
      before &= other != item;
      boolean group = other.sharesGroup(item);
      if (other.state == State.LEASED) {
        ofQueue++;
        ofTenant += other.flow.tenant().equals(item.flow.tenant()) ? 1 : 0;
        ofGroup += group ? 1 : 0;
        if (group && other.call != calls) {
          return "another call has its group";
        }
      } else if (other.state == State.WAITING) {
        if (group && other.until > now) {
          return "its group is held";
        }
        if (before && group && strict) {
          return other.text;
        }
        if (before && other.sharesSubqueue(item) && (group || !(other.seen || item.seen))) {
          return other.text;
        }
      }
    }
    boolean full =
        isAt(flow.limit(), ofQueue)
            || isAt(limit(item), ofTenant)
            || ofGroup >= (strict ? 1 : Math.max(1, flow.groupBatch()));
    return full ? "a limit" : "";
  }

  private static boolean isAt(FlowLimit limit, int leased) {
    return limit.paused() || (limit.maxLeased() > 0 && leased >= limit.maxLeased());
  }

  private FlowLimit limit(Item item) {
    for (TenantRule rule : flow.tenants()) {
      if (rule.name().equals(item.flow.tenant())) {
        return rule.limit();
      }
    }
    return FlowLimit.NONE;
  }

  /// The leased items among `ids`; all others must be `lost`.
  List<Item> named(List<ItemId> ids, List<ItemId> lost) {
    List<Item> held = in(State.LEASED).filter(item -> ids.contains(item.id)).toList();
    assertThat(lost)
        .as("lost")
        .isEqualTo(
            ids.stream()
                .filter(id -> held.stream().noneMatch(item -> item.id.equals(id)))
                .toList());
    return held;
  }

  /// The ids with which items that are still there could be completed late.
  List<ItemId> lateIds() {
    expired.values().retainAll(items);
    return List.copyOf(expired.keySet());
  }

  void completed(List<ItemId> ids, List<ItemId> lost) {
    List<Item> done = new ArrayList<>();
    List<ItemId> counted = new ArrayList<>();
    for (Item item : items) {
      List<ItemId> late = ids.stream().filter(id -> expired.get(id) == item).toList();
      List<ItemId> accepted = late.stream().filter(id -> !lost.contains(id)).toList();
      boolean isHeld = item.state == State.LEASED && ids.contains(item.id);
      boolean mayBeLate = !isHeld && isFreeAndFirst(item, done);
      int least = mayBeLate && !forgettable.containsAll(late) ? 1 : 0;
      assertThat(accepted)
          .as("late completes of %s", item)
          .hasSizeBetween(least, mayBeLate ? 1 : 0);
      counted.addAll(isHeld ? List.of(item.id) : accepted);
      if (isHeld || !accepted.isEmpty()) {
        done.add(item);
      }
    }
    assertThat(lost)
        .as("lost")
        .isEqualTo(ids.stream().filter(id -> !counted.contains(id)).toList());
    items.removeAll(done);
  }

  /// Whether nobody holds an item of the group, and none comes before `item`, except those that are
  /// `done`. That is true of every item without a group.
  private boolean isFreeAndFirst(Item item, List<Item> done) {
    return in(State.LEASED).noneMatch(item::sharesGroup)
        && items.stream()
            .takeWhile(other -> other != item)
            .filter(other -> other.state == State.WAITING && !done.contains(other))
            .noneMatch(other -> other.sharesGroup(item) && (strict || other.sharesSubqueue(item)));
  }

  void mayHaveForgottenDeliveries() {
    forgettable.addAll(expired.keySet());
  }

  void extended(Item item, long deadline) {
    item.until = deadline;
  }

  void hold(long micros) {
    heldUntil = Math.max(heldUntil, now + micros);
  }

  /// A new owner does not know the hold.
  void restarted() {
    heldUntil = 0;
    mayHaveForgottenDeliveries();
  }

  long blockedGroups() {
    return items.stream().filter(item -> item.spared || item.releases >= 10).count();
  }

  void released(List<Item> back, long readyAt) {
    back.stream()
        .filter(item -> strict && !item.flow.group().isEmpty())
        .forEach(item -> item.releases++);
    cameBack(back, readyAt, false);
  }

  void retried(List<Item> failed, long readyAt) {
    Predicate<Item> isExhausted = item -> strict && item.attempts >= STRICT_ATTEMPTS;
    spare(failed.stream().filter(isExhausted).toList());
    cameBack(failed.stream().filter(isExhausted.negate()).toList(), readyAt, true);
  }

  void rejected(List<Item> failed) {
    if (strict) {
      spare(failed);
    } else {
      items.removeAll(failed);
    }
  }

  private void spare(List<Item> failed) {
    failed.forEach(item -> item.spared = true);
    cameBack(failed, now + Micros.of(SPARED_DELAY), true);
  }

  void cameBack(List<Item> back, long readyAt, boolean counted) {
    for (Item item : back) {
      item.attempts -= counted ? 0 : 1;
      item.until = readyAt;
      item.state = item.flow.group().isEmpty() && readyAt > now ? State.SCHEDULED : State.WAITING;
    }
    for (Item item : back) {
      cameBack(
          items.stream()
              .dropWhile(other -> other != item)
              .filter(other ->
                  other.state == State.LEASED
                      && other.sharesGroup(item)
                      && other.sharesSubqueue(item))
              .toList(),
          0,
          false);
    }
  }

  void passTo(long time) {
    now = time;
    in(State.LEASED).filter(item -> item.until < now).forEach(item -> expired.put(item.id, item));
    for (Item item : items) {
      if (item.state == State.LEASED && item.until < now) {
        item.isolatedAttempt = item.attempts >= 2 ? item.attempts + 1 : item.isolatedAttempt;
        retried(List.of(item), 0);
      }
    }
    for (Item item :
        in(State.SCHEDULED)
            .filter(one -> one.until <= now)
            .sorted(Comparator.comparingLong(one -> one.until))
            .toList()) {
      item.state = State.WAITING;
      items.remove(item);
      items.add(item);
    }
  }
}
