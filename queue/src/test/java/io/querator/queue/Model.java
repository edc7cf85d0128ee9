package io.querator.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.storage.Claim;
import io.querator.storage.Epoch;
import io.querator.storage.ItemContent;
import io.querator.storage.ItemExtra;
import io.querator.storage.ItemHead;
import io.querator.storage.KeyEntry;
import io.querator.storage.KeyHash;
import io.querator.storage.LowWater;
import io.querator.storage.Micros;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PageLimit;
import io.querator.storage.PartitionKey;
import io.querator.storage.PartitionStore;
import io.querator.storage.Position;
import io.querator.storage.PositionRange;
import io.querator.storage.StoredItem;
import io.querator.storage.StoredLease;
import io.querator.storage.Strand;
import io.querator.storage.memory.MemoryPartitionStore;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// The plain model of a queue with a dead queue: where each item may go, by what was said to whom.
///
/// After each step it reads everything that is stored and judges every item's way since the last
/// look. Items are told apart by their payload, which is never produced twice.
final class Model {
  private static final long KEY_MICROS = 14 * 60_000_000L;

  private final MemoryPartitionStore store;
  private final ManualClock clock;
  private final PartitionKey source;
  private final List<Told> events = new ArrayList<>();
  private final Map<PartitionKey, Map<String, Row>> rows = new HashMap<>();
  private final Map<PartitionKey, Set<String>> gone = new HashMap<>();
  private final Map<PartitionKey, Set<String>> seen = new HashMap<>();
  private final Map<Lane, Long> highestLeased = new HashMap<>();
  private final Map<String, String> origins = new HashMap<>();
  private final Map<ItemId, String> ids = new HashMap<>();
  private final Map<String, LeasedItem> lastLease = new HashMap<>();
  private final List<LeasedItem> answers = new ArrayList<>();

  /// Of [#answers], those whose leases may not have ended yet.
  private final List<LeasedItem> perhapsHeld = new ArrayList<>();

  private final List<LeasedItem> newAnswers = new ArrayList<>();
  private final Map<String, Integer> touches = new HashMap<>();
  private final Map<String, List<Keyed>> keys = new HashMap<>();
  private final Set<QueueSettings> settings = new HashSet<>();
  private QueueSettings current;
  private final Map<PartitionKey, Boolean> uncertain = new HashMap<>();

  /// Items whose last lease may have ended by what its client said: the next one is another's.
  private final Set<String> ended = new HashSet<>();

  /// Of these, the items whose last lease does not count.
  private final Set<String> released = new HashSet<>();

  /// How often each item was released for certain, and how often besides that perhaps.
  private final Map<String, Integer> releases = new HashMap<>();

  private final Map<String, Integer> perhapsReleased = new HashMap<>();

  /// Empty but in a step whose turn was refused. Its commands are then repeated in turns of their
  /// own, of which one may lease an item and a later one release it.
  private final Map<String, Integer> releasesBeforeSplit = new HashMap<>();

  private boolean split;

  /// Ids under which nothing is stored any more.
  private final Set<ItemId> deleted = new HashSet<>();

  /// Items that were sent to a queue which there is not.
  private final Set<String> nowhere = new HashSet<>();

  private final Places places = new Places();

  enum Kind {
    ABSENT,
    READY,
    LEASED,
    SCHEDULED,
    WAITING_DEAD,
    REDRIVEN
  }

  /// What happened to items of a partition.
  sealed interface Event {
    PartitionKey partition();

    record Added(PartitionKey partition, List<String> names) implements Event {}

    record Completed(PartitionKey partition, List<String> names) implements Event {}

    /// @param byQueue whether the queue's back-off says when they come back
    record Retried(PartitionKey partition, List<String> names, boolean byQueue) implements Event {}

    /// @param delayed whether they come back later, to other places
    record Released(PartitionKey partition, List<String> names, boolean delayed) implements Event {}

    record Deleted(PartitionKey partition, List<String> names) implements Event {}

    /// Sent to another queue, if they were ready.
    record Redriven(PartitionKey partition, List<String> names) implements Event {}

    record Cleared(PartitionKey partition, Command.Clear clear) implements Event {}
  }

  /// @param uncertain whether it may not have happened
  private record Told(Event event, boolean uncertain) {}

  private record Row(
      Kind kind, ItemHead head, long deadline, int attempts, long lease, String client) {}

  /// The items of a partition that wait with one priority.
  private record Lane(PartitionKey partition, int priority) {
    static Lane of(LeasedItem item) {
      return new Lane(item.id().partition(), waitsWith(item.content()));
    }
  }

  private record Keyed(KeyHash request, String name, long at, boolean certain) {}

  Model(
      MemoryPartitionStore store, ManualClock clock, PartitionKey source, QueueSettings settings) {
    this.store = store;
    this.clock = clock;
    this.source = source;
    current = settings;
    this.settings.add(settings);
  }

  static String name(ItemContent content) {
    return new String(content.payload(), StandardCharsets.UTF_8);
  }

  /// Which its producer gave the item of this name.
  static int priority(String name) {
    return name.charAt(name.length() - 1) - '0';
  }

  private static int waitsWith(ItemContent content) {
    boolean dead = !ItemExtra.decode(content.extra()).death().equals(ItemExtra.Death.NONE);
    return dead ? Strand.PRIORITY_NORMAL : priority(name(content));
  }

  // What is told

  void event(Event event, boolean uncertain) {
    events.add(new Told(event, uncertain));
    if (event instanceof Event.Released(var key, var names, _)) {
      names.forEach(name -> released.add(name + "@" + key));
      if (split) {
        names.forEach(
            name -> releasesBeforeSplit.putIfAbsent(name, releases.getOrDefault(name, 0)));
      }
      Map<String, Integer> counts = uncertain ? perhapsReleased : releases;
      Set.copyOf(names).forEach(name -> counts.merge(name, 1, Integer::sum));
    }
    if (event instanceof Event.Released || event instanceof Event.Retried) {
      names(event).forEach(name -> ended.add(name + "@" + event.partition()));
    }
  }

  void turnRefused() {
    split = true;
  }

  /// All outcomes of a step have been told.
  void stepTold() {
    split = false;
    releasesBeforeSplit.clear();
  }

  void deleted(List<ItemId> items) {
    deleted.addAll(items);
  }

  /// Something may have been written that nobody was told of.
  void uncertain() {
    rows.keySet().forEach(key -> uncertain.put(key, true));
  }

  void leasesWritten(PartitionKey key, List<StoredLease> leases) {
    leases.forEach(lease -> places.held(key, lease));
  }

  void configured(QueueSettings now) {
    settings.add(now);
    current = now;
  }

  /// Dead items are on their way.
  void deliveringDead(List<String> names) {
    PartitionKey dead = new PartitionKey(source.bits() + 1);
    names.forEach(name -> event(new Event.Added(dead, List.of(name)), true));
  }

  void deliveredDead(List<String> names) {
    PartitionKey dead = new PartitionKey(source.bits() + 1);
    Set<String> known = seen.getOrDefault(dead, Set.of());
    for (String name : names) {
      boolean there = known.contains(name) || stored(dead, name);
      assertThat(there).as("delivered is visible: " + name).isTrue();
    }
  }

  /// An item was sent from the source to a queue which there is not: it may come back, as one that
  /// was not tried yet.
  void redrivenNowhere(String name) {
    nowhere.add(name);
    lastLease.remove(name + "@" + source);
  }

  private boolean stored(PartitionKey key, String name) {
    return read(key).stream().anyMatch(item -> name(item.content()).equals(name));
  }

  void keyed(String key, KeyHash request, Produced produced, String name, long now) {
    List<Keyed> known = keys.computeIfAbsent(key, _ -> new ArrayList<>());
    known.removeIf(k -> now - k.at() > KEY_MICROS);
    switch (produced.result()) {
      case ADDED -> {
        assertThat(known).as("a key adds once").noneMatch(Keyed::certain);
        known.clear();
        known.add(new Keyed(request, name, now, true));
        event(new Event.Added(source, List.of(name)), false);
      }
      case REPEATED ->
          assertThat(known).as("a repeat of").anyMatch(k -> k.request().equals(request));
      case KEY_REUSED ->
          assertThat(known).as("a reuse of").anyMatch(k -> !k.request().equals(request));
    }
  }

  void keyedUnknown(String key, KeyHash request, String name) {
    keys.computeIfAbsent(key, _ -> new ArrayList<>())
        .add(new Keyed(request, name, clock.micros(), false));
    event(new Event.Added(source, List.of(name)), true);
  }

  void leased(List<LeasedItem> items) {
    newAnswers.addAll(items);
    items.stream()
        .collect(Collectors.groupingBy(Lane::of))
        .forEach((_, ofLane) -> assertThat(ofLane).extracting(LeasedItem::id).isSorted());
    for (LeasedItem item : items) {
      PartitionKey key = item.id().partition();
      String name = name(item.content());
      ids.put(item.id(), name);
      answers.add(item);
      perhapsHeld.add(item);
      assertThat(item.deadline()).isGreaterThan(clock.micros());
      int known = releases.getOrDefault(name, 0);
      assertThat(item.extra().releases())
          .as("releases of " + name)
          .isBetween(
              releasesBeforeSplit.getOrDefault(name, known),
              known + perhapsReleased.getOrDefault(name, 0));
      assertThat(gone.getOrDefault(key, Set.of())).as("never comes back").doesNotContain(name);
      LeasedItem before = lastLease.put(name + "@" + key, item);
      if (before != null && before.deadline() > clock.micros()) {
        boolean returned = ended.contains(name + "@" + key) || row(key, name).kind() != Kind.LEASED;
        assertThat(returned).as("one live lease at a time: " + name + " " + before).isTrue();
      }
      if (before != null) {
        int counted = before.attempts() - (released.contains(name + "@" + key) ? 1 : 0);
        assertThat(item.attempts()).as("attempts of " + name).isGreaterThan(counted);
      }
      if (!happened(key, name, e -> e instanceof Event.Released || e instanceof Event.Retried)) {
        // else this lease may be the one that has ended
        ended.remove(name + "@" + key);
        released.remove(name + "@" + key);
      }
    }
  }

  /// What a client was told when it asked for more time.
  ///
  /// @param liveBefore whether each lease had to be live then, as [#isLive] and [#isStillLive] say
  void extended(List<Command.Extended> answers, List<Boolean> liveBefore) {
    for (int i = 0; i < answers.size(); i++) {
      Command.Extended answer = answers.get(i);
      if (answer.isLost()) {
        assertThat(liveBefore.get(i)).as("a live lease is lost: " + answer).isFalse();
        continue;
      }
      String name = Objects.requireNonNull(ids.get(answer.id()), "an item that nobody leased");
      String there = name + "@" + answer.id().partition();
      LeasedItem lease = lastLease.get(there);
      if (lease == null || !lease.id().equals(answer.id()) || ended.contains(there)) {
        continue; // it is another client's
      }
      assertThat(answer.deadline()).as("never earlier").isGreaterThanOrEqualTo(lease.deadline());
      long expireAt = row(answer.id().partition(), name).head().expireAt();
      assertThat(answer.deadline())
          .as("not beyond the expiry of " + name)
          .isLessThanOrEqualTo(Math.max(lease.deadline(), expireAt));
      lastLease.put(
          there,
          new LeasedItem(
              lease.id(), lease.attempts(), answer.deadline(), lease.createdAt(), lease.content()));
    }
  }

  // What is asked

  List<ItemId> knownIds(PartitionKey key) {
    List<ItemId> recent =
        answers.stream().map(LeasedItem::id).filter(id -> id.partition().equals(key)).toList();
    return recent.subList(Math.max(0, recent.size() - 30), recent.size());
  }

  /// Whose leases have not ended, as of the last look at the partition.
  List<LeasedItem> held(PartitionKey key) {
    perhapsHeld.removeIf(item -> item.id().partition().equals(key) && !isHeld(item));
    return perhapsHeld.stream().filter(item -> item.id().partition().equals(key)).toList();
  }

  private boolean isHeld(LeasedItem item) {
    Row row = row(item.id().partition(), name(item.content()));
    return row.kind() == Kind.LEASED && row.head().position() == item.id().position();
  }

  List<ItemId> storedIds(PartitionKey key, SplittableRandom random, int max) {
    List<Row> stored = new ArrayList<>(rows.getOrDefault(key, Map.of()).values());
    List<ItemId> picked = new ArrayList<>();
    for (int i = 0; i < max && !stored.isEmpty(); i++) {
      picked.add(ItemId.of(key, stored.get(random.nextInt(stored.size())).head()));
    }
    return picked;
  }

  List<String> names(List<ItemId> wanted) {
    return wanted.stream().map(ids::get).toList();
  }

  Map<String, Integer> touch(Collection<String> names) {
    Map<String, Integer> after = new HashMap<>();
    names.forEach(name -> after.put(name, touches.merge(name, 1, Integer::sum)));
    return after;
  }

  Map<String, Integer> touches(Collection<String> names) {
    Map<String, Integer> now = new HashMap<>();
    names.forEach(name -> now.put(name, touches.get(name)));
    return now;
  }

  void touchAll() {
    touch(new HashSet<>(ids.values()));
  }

  /// Whether a command that is sent now must find the item leased.
  boolean isLive(ItemId id) {
    return hasTimeLeft(id) && touches.getOrDefault(ids.get(id), 0) == 0;
  }

  /// Whether nothing has happened to a lease that was live when `touchesBefore` was taken.
  boolean isStillLive(ItemId id, Map<String, Integer> touchesBefore) {
    String name = ids.get(id);
    return hasTimeLeft(id) && Objects.equals(touches.get(name), touchesBefore.get(name));
  }

  /// An item whose lease ran out is leased again under another id.
  private boolean hasTimeLeft(ItemId id) {
    LeasedItem lease = lastLease.get(ids.get(id) + "@" + id.partition());
    return lease != null && lease.id().equals(id) && lease.deadline() > clock.micros();
  }

  boolean isEmpty(PartitionKey key) {
    return rows.getOrDefault(key, Map.of()).isEmpty();
  }

  /// The keys that remember how often items were released which have no rows any more.
  List<KeyEntry> strayReleases(PartitionKey key) {
    Set<Long> there = read(key).stream().map(StoredItem::position).collect(Collectors.toSet());
    return store.keysAfter(anyone(key), Releases.first(), PartitionStore.KEYS_MAX).stream()
        .filter(release -> !there.contains(release.first()))
        .toList();
  }

  private Row row(PartitionKey key, String name) {
    return row(rows.getOrDefault(key, Map.of()), name);
  }

  private static Row row(Map<String, Row> rows, String name) {
    return rows.getOrDefault(name, ABSENT);
  }

  private static final Row ABSENT =
      new Row(
          Kind.ABSENT,
          new ItemHead(0, 0, 0, Long.MAX_VALUE, ItemHead.READY, 0, 0, ""),
          0,
          0,
          0,
          "");

  // What is stored

  private static Opened anyone(PartitionKey key) {
    Claim claim = new Claim("reader", new UUID(0, 0), 0, 0);
    return new Opened(key, claim, Epoch.NONE, Instant.EPOCH, LowWater.NONE, false, false);
  }

  private List<StoredItem> read(PartitionKey key) {
    PageLimit all = new PageLimit(1_000_000, Long.MAX_VALUE);
    PositionRange range = new PositionRange(Long.MIN_VALUE, Long.MAX_VALUE);
    return store.items(anyone(key), range, all);
  }

  private Map<String, Row> look(PartitionKey key, LowWater lowWater) {
    Map<Long, StoredLease> leases = new HashMap<>();
    Map<Long, Integer> attempts = new HashMap<>();
    Map<Integer, Long> marks = new HashMap<>();
    for (StoredLease lease : store.leases(anyone(key))) {
      if (lease.positions().length == 2 && lease.positions()[1] == lease.id()) {
        assertThat(marks.put(lease.attempts()[1], lease.positions()[0]))
            .as("a second note")
            .isNull();
        continue;
      }
      places.held(key, lease);
      for (int i = 0; i < lease.positions().length; i++) {
        leases.put(lease.positions()[i], lease);
        attempts.put(lease.positions()[i], lease.attempts()[i]);
      }
    }
    Map<String, Row> before = rows.getOrDefault(key, Map.of());
    Map<String, Row> found = new HashMap<>();
    for (StoredItem item : read(key)) {
      long position = item.position();
      long number = Position.number(position);
      StoredLease lease = leases.get(number);
      long noted = marks.getOrDefault(Strand.is(item.head().dueAt()) ? 2 : 3, 0L);
      boolean garbage =
          lease == null
              && (Position.isReady(position)
                  ? position < lowWater.ready()
                  : position < lowWater.notReady() || number < noted);
      if (garbage) {
        continue;
      }
      Kind kind =
          lease != null
              ? Kind.LEASED
              : item.head().isQueued() ? Kind.READY : waiting(item.head().dueAt());
      String name = name(item.content());
      ItemId id = ItemId.of(key, item.head());
      if (ids.put(id, name) == null || row(before, name).head().position() != position) {
        placed(id, item);
      }
      if (deleted.contains(id)) {
        throw new AssertionError("deleted, but stored: " + id);
      }
      Row row =
          lease == null
              ? new Row(kind, item.head(), 0, item.head().attempts(), 0, "")
              : new Row(
                  kind,
                  item.head(),
                  lease.deadline(),
                  attempts.getOrDefault(number, 0),
                  lease.id(),
                  lease.client());
      if (found.put(name, row) != null) {
        throw new AssertionError("stored twice: " + name);
      }
    }
    return found;
  }

  /// Judges a row that is seen for the first time: rows never change.
  private void placed(ItemId id, StoredItem item) {
    String name = name(item.content());
    ItemExtra extra = item.extra();
    String first = extra.origin().isEmpty() ? id.toString() : extra.origin();
    assertThat(origins.computeIfAbsent(name, _ -> first)).as("origin of " + name).isEqualTo(first);
    assertThat(extra.priority()).as("priority of " + name).isEqualTo(priority(name));
    if (item.head().isQueued()) {
      assertThat(item.head().dueAt())
          .as("strand of " + name)
          .isEqualTo(Strand.of(waitsWith(item.content())));
    }
  }

  private static Kind waiting(long dueAt) {
    if (dueAt == ItemHead.NEVER) {
      return Kind.WAITING_DEAD;
    }
    return dueAt == ItemHead.REDRIVEN ? Kind.REDRIVEN : Kind.SCHEDULED;
  }

  /// Judges what became of every item of the partition since the last look.
  void observe(PartitionKey key, PartitionStats stats, LowWater lowWater) {
    Map<String, Row> before = rows.getOrDefault(key, Map.of());
    Map<String, Row> after = look(key, lowWater);
    Set<String> added = new HashSet<>();
    for (Told told : events) {
      if (told.event() instanceof Event.Added(var at, var names) && at.equals(key)) {
        added.addAll(names);
      }
    }
    Set<String> all = new HashSet<>(before.keySet());
    all.addAll(after.keySet());
    all.addAll(added);
    Set<String> known = seen.computeIfAbsent(key, _ -> new HashSet<>());
    for (String name : all) {
      Row was = row(before, name);
      Kind is = row(after, name).kind();
      if (is != was.kind() || added.contains(name)) {
        judge(key, name, was, is, known.contains(name));
      }
      if (was.kind() == Kind.SCHEDULED && is != Kind.SCHEDULED) {
        assertThat(row(after, name).head().expireAt())
            .as("time of %s, which was %s", name, was)
            .isGreaterThanOrEqualTo(expiresAt(was));
      }
    }
    known.addAll(after.keySet());
    if (cleared(key, Command.Clear::ready)) {
      places.cleared(key, lowWater.ready());
    }
    before.forEach((name, was) -> place(key, name, was, row(after, name)));
    certainties(key, after);
    newAnswers.stream()
        .filter(item -> item.id().partition().equals(key))
        .collect(Collectors.groupingBy(Lane::of))
        .forEach((lane, items) -> {
          order(lane, items, after);
          priorities(lane, items, after);
        });
    counters(after, stats);
    rows.put(key, after);
    places.looked(key, store.leases(anyone(key)));
    events.removeIf(t -> t.event().partition().equals(key));
    boolean leasedSince = newAnswers.removeIf(item -> item.id().partition().equals(key));
    uncertain.put(key, false);
    if (key.equals(source)) {
      boolean paused = settings.stream().allMatch(QueueSettings::paused);
      assertThat(paused && leasedSince).as("a paused queue leases").isFalse();
      settings.clear();
      settings.add(current);
    }
  }

  private void judge(PartitionKey key, String name, Row was, Kind is, boolean known) {
    Set<Kind> starts = starts(key, name, was, known);
    if (!starts.contains(is) && !reachable(key, name, was, starts).contains(is)) {
      throw new AssertionError(
          "%s of %s was %s and is %s at %s, events %s"
              .formatted(name, key.bits(), was, is, clock.micros(), events));
    }
  }

  /// What nobody was told of, or was released at once, comes back to its place, and only that.
  private void place(PartitionKey key, String name, Row was, Row is) {
    if (was.kind() != Kind.LEASED || (is.kind() != Kind.READY && is.kind() != Kind.SCHEDULED)) {
      return;
    }
    boolean wasReleased = happened(key, name, Event.Released.class);
    boolean inPlace = is.head().position() == was.head().position();
    boolean counts = ranOut(key, name, was) || happened(key, name, Event.Retried.class);
    boolean mayMove =
        counts
            || happened(key, name, e -> e instanceof Event.Released(_, _, var delayed) && delayed)
            || places.isCleared(key, was.head().position());
    boolean wrong = inPlace ? isTold(key, name, was) && !wasReleased : !mayMove;
    if (wrong || (!counts && is.attempts() >= was.attempts())) {
      throw new AssertionError("%s was %s and came back as %s".formatted(name, was, is));
    }
    if (!inPlace) { // else it was not retried, whatever may have been asked
      backedOff(key, name, was, is);
    }
  }

  /// An item that was only retried comes back when the queue's settings say.
  private void backedOff(PartitionKey key, String name, Row was, Row is) {
    boolean onlyByQueue =
        happened(key, name, e -> e instanceof Event.Retried(_, _, var byQueue) && byQueue)
            && !happened(key, name, e -> e instanceof Event.Retried(_, _, var byQueue) && !byQueue)
            && !happened(key, name, Event.Released.class)
            && !ranOut(key, name, was);
    if (!onlyByQueue || !key.equals(source)) {
      return;
    }
    boolean delays = settings.stream().anyMatch(s -> !s.retries().delay().isZero());
    long longest = delays ? History.RETRY_MAX.toNanos() / 1_000 : 0;
    boolean late = is.kind() == Kind.SCHEDULED && is.head().dueAt() > clock.micros() + longest;
    if (late
        || settings.stream()
            .allMatch(s -> s.retries().counted() && s.isExhausted(was.attempts()))) {
      throw new AssertionError("%s was %s and is retried as %s".formatted(name, was, is));
    }
  }

  /// Whether a client knows of the lease that `row` is under; of an imported one somebody does.
  private boolean isTold(PartitionKey key, String name, Row row) {
    LeasedItem last = lastLease.get(name + "@" + key);
    return row.client().isEmpty()
        || (last != null
            && !ended.contains(name + "@" + key)
            && last.id().position() == row.head().position()
            && last.attempts() == row.attempts());
  }

  /// Whether the lease that `row` is under has ended by itself, and by what its client was told.
  private boolean ranOut(PartitionKey key, String name, Row row) {
    long ended = clock.micros() - 25_000;
    LeasedItem last = lastLease.get(name + "@" + key);
    boolean promised = last != null && isTold(key, name, row) && last.deadline() > ended;
    return row.kind() == Kind.LEASED && row.deadline() <= ended && !promised;
  }

  private Set<Kind> starts(PartitionKey key, String name, Row was, boolean known) {
    Set<Kind> starts = EnumSet.of(was.kind());
    for (Told told : events) {
      if (told.event() instanceof Event.Added(var at, var names)
          && at.equals(key)
          && names.contains(name)
          && !known) {
        if (!told.uncertain()) {
          starts.clear();
        }
        starts.addAll(EnumSet.of(Kind.READY, Kind.SCHEDULED, Kind.LEASED));
      }
    }
    return starts;
  }

  private Set<Kind> reachable(PartitionKey key, String name, Row was, Set<Kind> starts) {
    Set<Kind> reached = EnumSet.noneOf(Kind.class);
    Set<Kind> further = starts;
    while (!further.isEmpty()) {
      reached.addAll(further);
      Set<Kind> after = EnumSet.noneOf(Kind.class);
      further.forEach(kind -> after.addAll(next(key, name, was, kind)));
      after.removeAll(reached);
      further = after;
    }
    return reached;
  }

  private Set<Kind> next(PartitionKey key, String name, Row was, Kind kind) {
    long now = clock.micros();
    boolean expired = expiresAt(was) <= now;
    boolean noDeadQueue =
        !key.equals(source) || settings.stream().anyMatch(s -> s.deadQueue().isEmpty());
    Set<Kind> next = EnumSet.noneOf(Kind.class);
    if (happened(key, name, Event.Deleted.class)) {
      next.add(Kind.ABSENT);
    }
    switch (kind) {
      case ABSENT -> {}
      case READY -> {
        if (answered(key, name) || uncertain.getOrDefault(key, false)) {
          next.add(Kind.LEASED);
        }
        if (expired) {
          next.add(noDeadQueue ? Kind.ABSENT : Kind.WAITING_DEAD);
          next.add(Kind.WAITING_DEAD);
        }
        if (cleared(key, clear -> clear.ready())) {
          next.add(Kind.ABSENT);
        }
        if (happened(key, name, Event.Redriven.class)) {
          next.add(Kind.REDRIVEN);
        }
      }
      case LEASED -> {
        boolean ranOut = ranOut(key, name, was);
        boolean exhausted =
            settings.stream()
                .anyMatch(s -> s.maxAttempts() > 0 && was.attempts() >= s.maxAttempts());
        boolean retried = happened(key, name, Event.Retried.class);
        boolean wasReleased = happened(key, name, Event.Released.class);
        if (ranOut || retried || wasReleased || !isTold(key, name, was)) {
          next.add(Kind.READY);
        }
        if (retried || wasReleased) {
          next.add(Kind.SCHEDULED);
        }
        if (retried || (ranOut && (exhausted || expired))) {
          next.add(Kind.WAITING_DEAD);
          if (noDeadQueue) {
            next.add(Kind.ABSENT);
          }
        }
        if (happened(key, name, Event.Completed.class)
            || cleared(key, clear -> clear.ready() && clear.leased())) {
          next.add(Kind.ABSENT);
        }
      }
      case SCHEDULED -> {
        if (was.kind() != Kind.SCHEDULED || was.head().dueAt() <= now) {
          next.add(Kind.READY);
        }
        if (cleared(key, clear -> clear.scheduled())) {
          next.add(Kind.ABSENT);
        }
      }
      case WAITING_DEAD -> {
        if (isDelivered(name) || noDeadQueue || cleared(key, clear -> clear.scheduled())) {
          next.add(Kind.ABSENT);
        }
      }
      case REDRIVEN -> {
        if (isDelivered(name) || cleared(key, clear -> clear.scheduled())) {
          next.add(Kind.ABSENT);
        }
        if (nowhere.contains(name)) {
          next.add(Kind.READY);
        }
      }
    }
    return next;
  }

  private boolean isDelivered(String name) {
    PartitionKey dead = new PartitionKey(source.bits() + 1);
    return seen.getOrDefault(dead, Set.of()).contains(name);
  }

  /// When the item may expire at the earliest. What comes out of the schedule too late for that has
  /// the whole time before it, from then.
  private static long expiresAt(Row was) {
    boolean late = was.kind() == Kind.SCHEDULED && was.head().expireAt() <= was.head().dueAt();
    return late ? was.head().dueAt() + History.EXPIRE.toNanos() / 1_000 : was.head().expireAt();
  }

  private boolean happened(PartitionKey key, String name, Class<? extends Event> kind) {
    return happened(key, name, kind::isInstance);
  }

  private boolean happened(PartitionKey key, String name, Predicate<Event> condition) {
    for (Told told : events) {
      Event event = told.event();
      if (condition.test(event) && event.partition().equals(key) && names(event).contains(name)) {
        return true;
      }
    }
    return false;
  }

  private static List<String> names(Event event) {
    return switch (event) {
      case Event.Added(_, var names) -> names;
      case Event.Completed(_, var names) -> names;
      case Event.Retried(_, var names, _) -> names;
      case Event.Released(_, var names, _) -> names;
      case Event.Deleted(_, var names) -> names;
      case Event.Redriven(_, var names) -> names;
      case Event.Cleared _ -> List.of();
    };
  }

  private boolean cleared(PartitionKey key, Predicate<Command.Clear> condition) {
    return events.stream()
        .anyMatch(t ->
            t.event() instanceof Event.Cleared(var at, var clear)
                && at.equals(key)
                && condition.test(clear));
  }

  private boolean answered(PartitionKey key, String name) {
    return newAnswers.stream()
        .anyMatch(item -> item.id().partition().equals(key) && name(item.content()).equals(name));
  }

  /// What was acknowledged has happened.
  private void certainties(PartitionKey key, Map<String, Row> after) {
    Set<String> never = gone.computeIfAbsent(key, _ -> new HashSet<>());
    boolean othersToo = events.stream().filter(t -> t.event().partition().equals(key)).count() > 1;
    for (Told told : events) {
      if (!told.event().partition().equals(key)) {
        continue;
      }
      if (told.event() instanceof Event.Completed(_, var names) && !told.uncertain()) {
        never.addAll(names);
      }
      if (told.event() instanceof Event.Retried(_, var names, _) && !told.uncertain()) {
        assertThat(names)
            .as("what was retried leaves its place")
            .noneMatch(name -> {
              Row was = row(key, name);
              return was.kind() != Kind.ABSENT
                  && was.head().position() == row(after, name).head().position();
            });
      }
      if (told.event() instanceof Event.Added(_, var names) && told.uncertain() && !othersToo) {
        long there = names.stream().filter(after::containsKey).count();
        assertThat(there).as("all or nothing: " + names).isIn(0L, (long) names.size());
      }
    }
    assertThat(after.keySet()).as("what was completed").noneMatch(never::contains);
  }

  /// Lowest first, never backwards, nothing expired.
  private void order(Lane lane, List<LeasedItem> items, Map<String, Row> after) {
    PartitionKey key = lane.partition();
    long highest = Long.MIN_VALUE;
    for (LeasedItem item : items) {
      if (!places.cameBack(key, item.id().position())) {
        assertThat(item.id().position())
            .as("positions rise across lease answers")
            .isGreaterThan(highestLeased.getOrDefault(lane, Long.MIN_VALUE));
      }
      highest = Math.max(highest, item.id().position());
      Row row = after.get(name(item.content()));
      if (row != null && row.kind() == Kind.LEASED) {
        long leasedAt = item.deadline() - History.LEASE.toNanos() / 1_000;
        assertThat(row.head().expireAt()).as("expired items").isGreaterThan(leasedAt);
      }
    }

    highestLeased.merge(lane, highest, Math::max);
    long now = clock.micros();
    for (Map.Entry<String, Row> entry : after.entrySet()) {
      Row row = entry.getValue();
      boolean passedOver =
          row.kind() == Kind.READY
              && row.head().dueAt() == Strand.of(lane.priority())
              && row.head().position() < highest
              && !places.wasHeld(key, row.head().position())
              && row.head().expireAt() > now;
      if (passedOver) {
        throw new AssertionError("passed over: " + entry);
      }
    }
  }

  /// Only what is overdue is leased while an item of higher priority waits all the time.
  private void priorities(Lane lane, List<LeasedItem> items, Map<String, Row> after) {
    PartitionKey key = lane.partition();
    long now = clock.micros();
    boolean overdue =
        items.stream()
            .map(item -> row(after, name(item.content())))
            .allMatch(row ->
                row.kind() != Kind.LEASED
                    || row.head().placedAt() < now - Micros.of(History.PATIENCE));
    after.forEach((name, row) -> {
      if (!overdue
          && row.kind() == Kind.READY
          && Strand.priority(row.head().dueAt()) < lane.priority()
          && row.equals(row(key, name))
          && !places.wasHeld(key, row.head().position())
          && row.head().expireAt() > now) {
        throw new AssertionError(
            "%s is passed over for priority %d".formatted(name, lane.priority()));
      }
    });
  }

  private static void counters(Map<String, Row> after, PartitionStats stats) {
    if (!stats.exact()) {
      return;
    }
    int ready = 0;
    int leased = 0;
    int scheduled = 0;
    long created = 0;
    for (Row row : after.values()) {
      switch (row.kind()) {
        case READY -> ready++;
        case LEASED -> leased++;
        case SCHEDULED, WAITING_DEAD, REDRIVEN -> scheduled++;
        case ABSENT -> throw new AssertionError("absent, but stored: " + row);
      }
      if (row.kind() == Kind.READY || row.kind() == Kind.LEASED) {
        created += Math.floorDiv(row.head().createdAt(), 1_000) - stats.baseMillis();
      }
    }
    assertThat(stats.leased()).as("leased").isEqualTo(leased);
    assertThat(stats.total()).as("total").isEqualTo(ready + leased);
    assertThat(stats.scheduled()).as("scheduled").isEqualTo(scheduled);
    assertThat(stats.createdSumMillis()).as("sum of ages").isEqualTo(created);
  }

  @Override
  public String toString() {
    return rows.toString();
  }
}
