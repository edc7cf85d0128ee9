package io.querator.queue.flow;

import io.querator.queue.damage.Damage;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.PositionRange;
import io.querator.storage.item.Subqueue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Tracks which groups of a partition are blocked. A group is blocked while one of its items is
/// leased, or while a [GroupHeadMarker] or one of the [ParkedJobs] delays it. Only blocked groups
/// and groups with markers take up memory. Owned by the partition loop.
///
/// An item that an SQS client holds blocks only the items behind it. For example, if the client has
/// received `a`, `b` and `c`, and releases `a` and `c`, it keeps `b`. The next lease gets only `a`.
///
/// Methods identify a group by the subqueue number (`dueAt`) of any of its rows, at any priority.
public final class Groups {
  private static final class Group {
    /// The group's leased items, by position, in the order in which they were leased.
    private final Map<Long, ItemHead> leased = new LinkedHashMap<>(2);

    private final List<GroupHeadMarker> markers = new ArrayList<>(0);

    /// The number of the group's markers whose delay has not ended.
    private int delays;

    /// The parked job that was found to block the group.
    private @Nullable ItemHead parked;
  }

  public final SuspendedGroups suspended = new SuspendedGroups();

  private final Map<Long, Group> byKey = new HashMap<>();
  private final Map<Long, GroupHeadMarker> markers = new HashMap<>();

  /// The keys of [#markers] in order, for listings. Deliveries look markers up by their hashes.
  private final TreeSet<Long> marked = new TreeSet<>();

  private final TreeSet<GroupHeadMarker> delays =
      new TreeSet<>(
          Comparator.comparingLong(GroupHeadMarker::until).thenComparingLong(GroupHeadMarker::id));

  /// The markers with [GroupHeadMarker#keepsFailing], by position.
  private final Map<Long, GroupHeadMarker> failingHeads = new HashMap<>();

  /// A subqueue of the group that each parked job blocks, by the position of that job.
  private final Map<Long, Long> blockedByParked = new HashMap<>();

  /// The positions of the parked jobs whose subqueues in [#blockedByParked] have no cached rows.
  private final Set<Long> blockingNothing = new HashSet<>();

  private final int markersMax;
  private final Damage damage;
  private final LongPredicate heldBySqs;

  /// Whether the limit on markers is reached. Only groups that already have a marker are served
  /// then.
  private boolean full;

  /// How many of the `delays` are back-offs.
  private int retrying;

  /// @param heldBySqs whether an SQS client holds the item at a position
  Groups(int markersMax, LongPredicate heldBySqs, Damage damage) {
    this.damage = damage;
    this.heldBySqs = heldBySqs;
    this.markersMax = markersMax;
  }

  /// Whether the group of the subqueue `dueAt` is blocked, so that no new lease may take its items.
  public boolean blocks(long dueAt) {
    if (damage.holdsGroup(dueAt)) {
      return true;
    }
    if (!Subqueue.hasGroup(dueAt)) {
      return false;
    }
    Group group = byKey.get(Subqueue.key(dueAt));
    if (group == null) {
      return full;
    }
    return group.delays > 0
        || group.parked != null
        || !(group.leased.isEmpty() || waitsAheadOfSqs(group, dueAt));
  }

  /// Whether only SQS clients hold items of the group, and an item waits ahead of all of those.
  /// Such an item has come back, so it has a marker.
  private boolean waitsAheadOfSqs(Group group, long dueAt) {
    if (group.markers.isEmpty()
        || !group.leased.values().stream()
            .allMatch(head -> head.subqueue() == dueAt && heldBySqs.test(head.position()))) {
      return false;
    }
    long held = firstHeldBySqs(dueAt);
    return group.markers.stream()
        .anyMatch(marker -> marker.head().subqueue() == dueAt && marker.place() < held);
  }

  /// Returns the place before which a new lease on a group that was not blocked must end, or
  /// [Long#MAX_VALUE].
  long firstHeldBySqs(long dueAt) {
    Group group = byKey.get(Subqueue.key(dueAt));
    if (group == null || group.markers.isEmpty()) {
      return Long.MAX_VALUE;
    }
    // The items of the new lease come last, and nobody holds them yet.
    return group.leased.keySet().stream()
        .takeWhile(heldBySqs::test)
        .mapToLong(this::place)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  public boolean isFull() {
    return full;
  }

  /// Whether there is room for an optional marker, which the order of a group does not depend on.
  public boolean hasSpareMarkers() {
    return markers.size() < markersMax / 2;
  }

  /// Whether jobs that start to wait should be parked.
  boolean hasManyMarkers() {
    return markers.size() >= markersMax / 10;
  }

  /// Whether suspended jobs alone come close to keeping the partition at its limit on markers.
  /// Unlike the items that are retrying, they do not free their markers unless other groups are
  /// served.
  public boolean isCrowdedBySuspendedJobs() {
    return suspended.counts().total() + blockedByParked.size() >= markersMax - markersMax / 5;
  }

  /// Blocks the group of the subqueue `dueAt`. This counts as a marker, but is not stored.
  void block(long dueAt, ItemHead parked) {
    group(dueAt).parked = parked;
    blockedByParked.put(parked.position(), dueAt);
  }

  /// @return a subqueue of the group that the parked job at `position` has blocked, or null
  @Nullable Long unblock(long position) {
    Long dueAt = blockedByParked.remove(position);
    if (dueAt != null) {
      Group group = group(dueAt);
      group.parked = null;
      forgetIfEmpty(dueAt, group);
    }
    return dueAt;
  }

  /// Records that the blocked subqueue `dueAt` has no cached rows.
  void emptied(long dueAt) {
    ItemHead job = blockedByParked.isEmpty() ? null : parked(dueAt);
    if (job != null && Long.valueOf(dueAt).equals(blockedByParked.get(job.position()))) {
      blockingNothing.add(job.position());
    }
  }

  /// Returns the positions of the parked jobs whose subqueues were [#emptied] since the last call.
  List<Long> takeBlockingNothing() {
    List<Long> positions = List.copyOf(blockingNothing);
    blockingNothing.clear();
    return positions;
  }

  /// Returns the parked job that is known to block the group of the subqueue `dueAt`, or null.
  public @Nullable ItemHead parked(long dueAt) {
    Group group = byKey.get(Subqueue.key(dueAt));
    return group == null ? null : group.parked;
  }

  /// Updates [#isFull]. Once full, the number of markers must fall a tenth below the limit.
  ///
  /// @return whether [#isFull] has changed
  boolean countMarkers() {
    boolean before = full;
    full =
        markers.size() + blockedByParked.size()
            >= (full ? markersMax - markersMax / 10 : markersMax);
    return full != before;
  }

  void leased(ItemHead head) {
    group(head).leased.put(head.position(), head);
  }

  void ended(ItemHead head) {
    Group group = group(head);
    group.leased.remove(head.position());
    forgetIfEmpty(head.subqueue(), group);
  }

  /// Returns the positions of the leased items of the subqueue `dueAt` that sort after `place`.
  public List<Long> leasedBehind(long dueAt, long place) {
    Group group = byKey.get(Subqueue.key(dueAt));
    return group == null
        ? List.of()
        : group.leased.values().stream()
            .filter(head -> head.subqueue() == dueAt && place(head.position()) > place)
            .map(ItemHead::position)
            .toList();
  }

  /// Returns the positions of the `items` that sort after another of these items in the same group
  /// and priority.
  public Set<Long> followers(List<ItemHead> items) {
    return items.stream()
        .filter(ItemHead::hasGroup)
        .collect(Collectors.groupingBy(ItemHead::subqueue))
        .values()
        .stream()
        .flatMap(subqueue ->
            subqueue.stream()
                .map(ItemHead::position)
                .sorted(Comparator.comparingLong(this::place))
                .skip(1))
        .collect(Collectors.toSet());
  }

  /// Returns the items of a group that are leased or have a marker, in all priorities.
  public Stream<ItemHead> delivered(long dueAt) {
    Group group = byKey.get(Subqueue.key(dueAt));
    return group == null
        ? Stream.of()
        : Stream.concat(
            group.leased.values().stream(), group.markers.stream().map(GroupHeadMarker::head));
  }

  /// Returns the sort key of a row within its subqueue: its marker's place, or else its position.
  public long place(long position) {
    GroupHeadMarker marker = markers.get(position);
    return marker == null ? position : marker.place();
  }

  /// The position with which the first row of a subqueue competes against other subqueues.
  long rank(long position) {
    GroupHeadMarker marker = markers.get(position);
    return marker == null || marker.hasFailed() ? position : marker.place();
  }

  @Nullable GroupHeadMarker markerOf(long position) {
    return markers.get(position);
  }

  public Collection<GroupHeadMarker> markers() {
    return markers.values();
  }

  /// Returns the first `max` positions in `range` whose rows have markers, in ascending order.
  public long[] marked(PositionRange range, int max) {
    // A stream of a view would count all of its elements first.
    return Stream.iterate(marked.ceiling(range.from()), Objects::nonNull, marked::higher)
        .mapToLong(Long::longValue)
        .takeWhile(range::contains)
        .limit(max)
        .toArray();
  }

  /// Returns the markers of a group, in all priorities.
  public List<GroupHeadMarker> markers(long dueAt) {
    Group group = byKey.get(Subqueue.key(dueAt));
    return group == null ? List.of() : group.markers;
  }

  public void add(GroupHeadMarker marker, long now) {
    Group group = group(marker.head());
    markers.put(marker.head().position(), marker);
    marked.add(marker.head().position());
    group.markers.add(marker);
    if (marker.keepsFailing()) {
      failingHeads.put(marker.head().position(), marker);
    }
    if (marker.until() > now) {
      delays.add(marker);
      group.delays++;
      retrying += marker.hasFailed() ? 1 : 0;
    }
  }

  void remove(GroupHeadMarker marker) {
    Group group = group(marker.head());
    markers.remove(marker.head().position());
    marked.remove(marker.head().position());
    group.markers.remove(marker);
    if (marker.keepsFailing()) {
      failingHeads.remove(marker.head().position());
    }
    if (delays.remove(marker)) {
      delayEnded(marker);
    }
    forgetIfEmpty(marker.head().subqueue(), group);
  }

  /// Returns when the next delay of a marker ends, or [Long#MAX_VALUE].
  long nextEnd() {
    return delays.isEmpty() ? Long.MAX_VALUE : delays.first().until();
  }

  /// Ends the delays that are over.
  ///
  /// @param changed called with the subqueue number of each group that may now be unblocked
  void advanceTime(long now, LongConsumer changed) {
    while (nextEnd() <= now) {
      GroupHeadMarker marker = delays.removeFirst();
      delayEnded(marker);
      changed.accept(marker.head().subqueue());
    }
  }

  private void delayEnded(GroupHeadMarker marker) {
    group(marker.head()).delays--;
    suspended.delayEnded(marker.head().position());
    retrying -= marker.hasFailed() ? 1 : 0;
  }

  /// How many items block their group until their back-off ends.
  public int retrying() {
    return retrying;
  }

  Collection<GroupHeadMarker> failingHeads() {
    return failingHeads.values();
  }

  /// Whether the row at `position` has a marker with [GroupHeadMarker#keepsFailing].
  public boolean keepsFailing(long position) {
    return !failingHeads.isEmpty() && failingHeads.containsKey(position);
  }

  /// Returns the [GroupHeadMarker#strikes] of the row at `position`.
  public int strikes(long position) {
    GroupHeadMarker marker = markers.get(position);
    return marker == null ? 0 : marker.strikes();
  }

  /// The marker of the row at `position` if it delays the row's group, or null.
  public @Nullable GroupHeadMarker delayOf(long position) {
    GroupHeadMarker marker = markers.get(position);
    return marker != null && delays.contains(marker) ? marker : null;
  }

  private Group group(ItemHead head) {
    return group(head.subqueue());
  }

  private Group group(long dueAt) {
    return byKey.computeIfAbsent(Subqueue.key(dueAt), _ -> new Group());
  }

  private void forgetIfEmpty(long dueAt, Group group) {
    if (group.leased.isEmpty() && group.markers.isEmpty() && group.parked == null) {
      byKey.remove(Subqueue.key(dueAt));
    }
  }
}
