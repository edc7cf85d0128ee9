package io.querator.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.LeaseCommand.Extended;
import io.querator.storage.item.FirstTimes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// What a partition must do when it is used as SQS clients use it, as a plain list: exact leases,
/// ids that are followed, and deduplication across groups.
final class ExactLeaseModel {
  static final long PERIOD_MICROS = 300_000_000;

  static final class Item {
    final String text;
    private final String group;
    private final int producedIn;

    /// The ids of all its leases.
    private final List<ItemId> ids = new ArrayList<>();

    private boolean leased;
    private long deadline;
    private int attempts;
    private int cameBackIn;

    private Item(String text, String group, int producedIn) {
      this.text = text;
      this.group = group;
      this.producedIn = producedIn;
    }

    private boolean sharesGroup(Item other) {
      return !group.isEmpty() && group.equals(other.group);
    }

    private boolean isLeasedAs(ItemId id) {
      return leased && ids.getLast().equals(id);
    }

    @Override
    public String toString() {
      return text;
    }
  }

  private record Period(ItemId first, long until) {}

  /// In the order in which they were produced.
  final List<Item> items = new ArrayList<>();

  final List<String> dead = new ArrayList<>();
  private final Map<String, Period> periods = new HashMap<>();
  private final int maxAttempts;
  private long now;

  /// Counts the events, to show which of two came first.
  private int event;

  ExactLeaseModel(int maxAttempts, long now) {
    this.maxAttempts = maxAttempts;
    this.now = now;
  }

  long leased() {
    return items.stream().filter(item -> item.leased).count();
  }

  /// @param key the deduplication key, or empty
  void produced(String text, String group, String key, ItemId id, boolean duplicate) {
    Period period = periods.get(key);
    if (period != null && period.until() > now) {
      assertThat(duplicate).as("%s is a duplicate", text).isTrue();
      assertThat(id).as("the id for the duplicate %s", text).isEqualTo(period.first());
      return;
    }
    assertThat(duplicate).as("%s is a duplicate", text).isFalse();
    if (!key.isEmpty()) {
      periods.put(key, new Period(id, now + PERIOD_MICROS));
    }
    items.add(new Item(text, group, ++event));
  }

  /// @param ordered whether the partition caches all groups, and so serves them in order
  void leased(List<LeasedItem> lease, long micros, boolean ordered) {
    assertThat(lease.isEmpty()).as("nothing was leased").isEqualTo(leasable().findAny().isEmpty());
    Set<Item> earlier = new HashSet<>();
    for (LeasedItem got : lease) {
      String text = LoopHarness.payload(got);
      Item item = items.stream().filter(one -> one.text.equals(text)).findFirst().orElseThrow();
      assertThat(item.leased).as("%s was already leased", text).isFalse();
      assertThat(items.stream().filter(item::sharesGroup).filter(one -> isAhead(one, item)))
          .as("the items that block %s", text)
          .isSubsetOf(earlier);
      if (ordered && earlier.stream().noneMatch(item::sharesGroup)) {
        checkWentBehindOtherGroups(item);
      }
      assertThat(got.attempts()).as("attempts of %s", text).isEqualTo(++item.attempts);
      assertThat(got.deadline()).isEqualTo(now + micros);
      assertThat(got.extra().isolatedAttempt() == got.attempts() && lease.size() > 1).isFalse();
      assertThat(item.ids).as("the earlier ids of %s", text).doesNotContain(got.id());
      if (item.ids.isEmpty()) {
        assertThat(got.extra().firstTimes()).isEqualTo(FirstTimes.NONE);
      }
      item.ids.add(got.id());
      item.leased = true;
      item.deadline = got.deadline();
      earlier.add(item);
    }
    expire();
  }

  private static boolean isAhead(Item one, Item item) {
    return one.leased || one.producedIn < item.producedIn;
  }

  private Stream<Item> leasable() {
    return items.stream()
        .filter(item -> !item.leased)
        .filter(
            item -> items.stream().noneMatch(one -> one.sharesGroup(item) && isAhead(one, item)));
  }

  private void checkWentBehindOtherGroups(Item item) {
    if (item.attempts > 0) {
      assertThat(leasable().filter(one -> one.ids.isEmpty() && one.producedIn < item.cameBackIn))
          .as("passed over by %s, which has failed", item.text)
          .isEmpty();
    }
  }

  private Stream<Item> named(ItemId id, boolean follow) {
    return items.stream().filter(item -> follow ? item.ids.contains(id) : item.isLeasedAs(id));
  }

  void completed(LeaseCommand.Complete complete, List<ItemId> lost) {
    List<ItemId> ids = complete.ids();
    List<ItemId> counted = ids.stream().filter(id -> !lost.contains(id)).toList();
    List<Item> done = counted.stream().flatMap(id -> named(id, true)).toList();
    assertThat(lost).as("lost").allMatch(id -> named(id, complete.follow()).findAny().isEmpty());
    assertThat(done).as("completed").hasSameSizeAs(counted);
    for (ItemId id : counted) {
      if (named(id, complete.follow()).findAny().isEmpty()) {
        Item late = named(id, true).findAny().orElseThrow();
        assertThat(items.stream().filter(late::sharesGroup).filter(one -> isAhead(one, late)))
            .as("the items that block the late complete of %s", late)
            .allMatch(one -> !one.leased && done.contains(one));
      }
    }
    if (complete.partial() || lost.isEmpty()) {
      items.removeAll(done);
    }
  }

  void extended(LeaseCommand.Extend extend, List<Extended> results) {
    assertThat(results).extracting(Extended::id).isEqualTo(extend.ids());
    for (Extended result : results) {
      Item item = named(result.id(), extend.follow()).findAny().orElse(null);
      assertThat(result.isLost()).as("%s is lost", item).isEqualTo(item == null);
      assertThat(result.isWaiting()).as("%s waits", item).isEqualTo(item != null && !item.leased);
      if (item != null && item.leased) {
        item.deadline = now + extend.leaseMicros();
        assertThat(result).isEqualTo(new Extended(result.id(), item.deadline, item.ids.getLast()));
      }
    }
    expire();
  }

  /// @return whether a lease has expired
  boolean passTo(long time) {
    now = time;
    return expire();
  }

  /// Only the first expired item of a group has failed. The items behind it come back uncounted.
  private boolean expire() {
    List<Item> expired =
        items.stream().filter(item -> item.leased && item.deadline <= now).toList();
    List<Item> back = new ArrayList<>();
    event++;
    for (Item item : List.copyOf(items)) {
      boolean follows =
          expired.contains(item)
              ? expired.stream().takeWhile(one -> one != item).anyMatch(item::sharesGroup)
              : item.leased && back.stream().anyMatch(item::sharesGroup);
      if (!follows && !expired.contains(item)) {
        continue;
      }
      item.leased = false;
      item.cameBackIn = event;
      item.attempts -= follows ? 1 : 0;
      if (!follows && maxAttempts > 0 && item.attempts >= maxAttempts) {
        items.remove(item);
        dead.add(item.text);
      } else {
        back.add(item);
      }
    }
    return !expired.isEmpty();
  }
}
