package io.querator.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.Events.Told;
import io.querator.queue.Rows.Kind;
import io.querator.queue.Rows.Row;
import io.querator.storage.PartitionKey;
import io.querator.storage.item.ItemHead;
import io.querator.storage.memory.MemoryPartitionStore;
import io.querator.storage.state.LowWater;
import io.querator.storage.state.StoredLease;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.ToLongFunction;

/// The plain model of a queue with a dead queue: where each item may go, by what was said to whom.
///
/// After each step it reads everything that is stored and judges every item's way since the last
/// look.
final class Model {
  private final ManualClock clock;
  private final PartitionKey source;
  private final Map<PartitionKey, Set<String>> gone = new HashMap<>();
  private final Map<PartitionKey, Set<String>> seen = new HashMap<>();
  private final Map<String, LeasedItem> lastLease = new HashMap<>();
  private final List<LeasedItem> answers = new ArrayList<>();
  private final Set<ItemId> deliveries = new HashSet<>();

  /// Of [#answers], those whose leases may not have ended yet.
  private final List<LeasedItem> perhapsHeld = new ArrayList<>();

  private final List<LeasedItem> newAnswers = new ArrayList<>();
  private final Map<String, Integer> touches = new HashMap<>();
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

  /// Items that were sent to a queue which there is not.
  private final Set<String> nowhere = new HashSet<>();

  private final Places places = new Places();
  private final Events events = new Events();
  private final Rows rows;
  private final LeaseOrder order;

  private final ToLongFunction<ItemHead> latestExpiry;

  /// @param latestExpiry of an item, under any pauses that its partition may know of
  Model(
      MemoryPartitionStore store,
      ManualClock clock,
      PartitionKey source,
      QueueSettings settings,
      ToLongFunction<ItemHead> latestExpiry) {
    this.latestExpiry = latestExpiry;
    rows = new Rows(store, places);
    order = new LeaseOrder(rows, places, clock, latestExpiry);
    this.clock = clock;
    this.source = source;
    current = settings;
    this.settings.add(settings);
  }

  Rows rows() {
    return rows;
  }

  // What is told

  void event(Event event, boolean uncertain) {
    events.add(event, uncertain);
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
      Events.names(event).forEach(name -> ended.add(name + "@" + event.partition()));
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

  /// Something may have been written that nobody was told of.
  void uncertain() {
    rows.partitions().forEach(key -> uncertain.put(key, true));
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
      boolean there = known.contains(name) || rows.stored(dead, name);
      assertThat(there).as("delivered is visible: " + name).isTrue();
    }
  }

  /// An item was sent from the source to a queue which there is not: it may come back, as one that
  /// was not tried yet.
  void redrivenNowhere(String name) {
    nowhere.add(name);
    lastLease.remove(name + "@" + source);
  }

  void leased(List<LeasedItem> items) {
    newAnswers.addAll(items);
    LeaseOrder.checkAnswer(items);
    for (LeasedItem item : items) {
      PartitionKey key = item.id().partition();
      String name = Rows.name(item.content());
      assertThat(deliveries.add(item.id())).as("a delivery of %s has a new id", name).isTrue();
      rows.named(item.id(), name);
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
        boolean returned =
            ended.contains(name + "@" + key) || rows.row(key, name).kind() != Kind.LEASED;
        assertThat(returned).as("one live lease at a time: " + name + " " + before).isTrue();
      }
      if (before != null) {
        int counted = before.attempts() - (released.contains(name + "@" + key) ? 1 : 0);
        assertThat(item.attempts()).as("attempts of " + name).isGreaterThan(counted);
      }
      if (!events.happened(
          key, name, e -> e instanceof Event.Released || e instanceof Event.Retried)) {
        // else this lease may be the one that has ended
        ended.remove(name + "@" + key);
        released.remove(name + "@" + key);
      }
    }
  }

  /// What a client was told when it asked for more time.
  ///
  /// @param liveBefore whether each lease had to be live then, as [#isLive] and [#isStillLive] say
  void extended(List<LeaseCommand.Extended> answers, List<Boolean> liveBefore) {
    for (int i = 0; i < answers.size(); i++) {
      LeaseCommand.Extended answer = answers.get(i);
      if (answer.isLost()) {
        assertThat(liveBefore.get(i)).as("a live lease is lost: " + answer).isFalse();
        continue;
      }
      String name = Objects.requireNonNull(rows.name(answer.id()), "an item that nobody leased");
      String there = name + "@" + answer.id().partition();
      LeasedItem lease = lastLease.get(there);
      if (lease == null || !lease.id().equals(answer.id()) || ended.contains(there)) {
        continue; // it is another client's
      }
      assertThat(answer.deadline()).as("never earlier").isGreaterThanOrEqualTo(lease.deadline());
      long expireAt = latestExpiry.applyAsLong(rows.row(answer.id().partition(), name).head());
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
    Row row = rows.row(item.id().partition(), Rows.name(item.content()));
    return row.kind() == Kind.LEASED && row.head().position() == item.id().position();
  }

  List<String> names(List<ItemId> wanted) {
    return wanted.stream().map(rows::name).toList();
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
    touch(rows.names());
  }

  /// Whether a client has been told of a later delivery of the item.
  boolean isSuperseded(ItemId id) {
    LeasedItem last = lastLease.get(rows.name(id) + "@" + id.partition());
    return last != null && !last.id().equals(id);
  }

  /// Whether a command that is sent now must find the item leased.
  boolean isLive(ItemId id) {
    return hasTimeLeft(id) && touches.getOrDefault(rows.name(id), 0) == 0;
  }

  /// Whether nothing has happened to a lease that was live when `touchesBefore` was taken.
  boolean isStillLive(ItemId id, Map<String, Integer> touchesBefore) {
    String name = rows.name(id);
    return hasTimeLeft(id) && Objects.equals(touches.get(name), touchesBefore.get(name));
  }

  /// An item whose lease ran out is leased again under another id.
  private boolean hasTimeLeft(ItemId id) {
    LeasedItem lease = lastLease.get(rows.name(id) + "@" + id.partition());
    return lease != null && lease.id().equals(id) && lease.deadline() > clock.micros();
  }

  // What is judged

  /// Judges what became of every item of the partition since the last look.
  void observe(PartitionKey key, PartitionStats stats, LowWater lowWater) {
    Map<String, Row> before = rows.of(key);
    Map<String, Row> after = rows.look(key, lowWater);
    Set<String> added = new HashSet<>();
    for (Told told : events.of(key)) {
      if (told.event() instanceof Event.Added(_, var names)) {
        added.addAll(names);
      }
    }
    Set<String> all = new HashSet<>(before.keySet());
    all.addAll(after.keySet());
    all.addAll(added);
    Set<String> known = seen.computeIfAbsent(key, _ -> new HashSet<>());
    for (String name : all) {
      Row was = Rows.row(before, name);
      Kind is = Rows.row(after, name).kind();
      if (is != was.kind() || added.contains(name)) {
        judge(key, name, was, is, known.contains(name));
      }
      if (was.kind() == Kind.SCHEDULED && is != Kind.SCHEDULED) {
        assertThat(Rows.row(after, name).head().expireAt())
            .as("time of %s, which was %s", name, was)
            .isGreaterThanOrEqualTo(expiresAt(was));
      }
    }
    known.addAll(after.keySet());
    if (events.cleared(key, RemovalCommand.Clear::ready)) {
      places.cleared(key, lowWater.ready());
    }
    before.forEach((name, was) -> place(key, name, was, Rows.row(after, name)));
    certainties(key, after);
    order.check(
        newAnswers.stream().filter(item -> item.id().partition().equals(key)).toList(), after);
    Rows.counters(after, stats);
    rows.looked(key, after);
    events.forget(key);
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
    boolean wasReleased = events.happened(key, name, Event.Released.class);
    boolean inPlace = is.head().position() == was.head().position();
    boolean counts = ranOut(key, name, was) || events.happened(key, name, Event.Retried.class);
    boolean mayMove =
        counts
            || events.happened(
                key, name, e -> e instanceof Event.Released(_, _, var delayed) && delayed)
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
        events.happened(key, name, e -> e instanceof Event.Retried(_, _, var byQueue) && byQueue)
            && !events.happened(
                key, name, e -> e instanceof Event.Retried(_, _, var byQueue) && !byQueue)
            && !events.happened(key, name, Event.Released.class)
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
    for (Told told : events.of(key)) {
      if (told.event() instanceof Event.Added(_, var names) && names.contains(name) && !known) {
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
    boolean expired = mayHaveExpired(key, was);
    boolean noDeadQueue =
        !key.equals(source) || settings.stream().anyMatch(s -> s.deadQueue().isEmpty());
    Set<Kind> next = EnumSet.noneOf(Kind.class);
    if (events.happened(key, name, Event.Deleted.class)) {
      next.add(Kind.ABSENT);
    }
    switch (kind) {
      case ABSENT -> {}
      case READY -> {
        if (answered(key, name) || uncertain.getOrDefault(key, false)) {
          next.add(Kind.LEASED);
        }
        if (events.happened(key, name, Event.Completed.class)) {
          next.add(Kind.ABSENT); // History checks which ids may complete it late.
        }
        if (expired) {
          next.add(noDeadQueue ? Kind.ABSENT : Kind.WAITING_DEAD);
          next.add(Kind.WAITING_DEAD);
        }
        if (events.cleared(key, clear -> clear.ready())) {
          next.add(Kind.ABSENT);
        }
        if (events.happened(key, name, Event.Redriven.class)) {
          next.add(Kind.REDRIVEN);
        }
      }
      case LEASED -> {
        boolean ranOut = ranOut(key, name, was);
        boolean exhausted =
            settings.stream()
                .anyMatch(s -> s.maxAttempts() > 0 && was.attempts() >= s.maxAttempts());
        boolean retried = events.happened(key, name, Event.Retried.class);
        boolean wasReleased = events.happened(key, name, Event.Released.class);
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
        if (events.happened(key, name, Event.Completed.class)
            || events.cleared(key, clear -> clear.ready() && clear.leased())) {
          next.add(Kind.ABSENT);
        }
      }
      case SCHEDULED -> {
        if (was.kind() != Kind.SCHEDULED || was.head().dueAt() <= now) {
          next.add(Kind.READY);
        }
        if (events.cleared(key, clear -> clear.scheduled())
            || events.happened(key, name, Event.Completed.class)) {
          next.add(Kind.ABSENT);
        }
      }
      case WAITING_DEAD -> {
        if (isDelivered(name) || noDeadQueue || events.cleared(key, clear -> clear.scheduled())) {
          next.add(Kind.ABSENT);
        }
      }
      case REDRIVEN -> {
        if (isDelivered(name) || events.cleared(key, clear -> clear.scheduled())) {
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

  /// Time in which the source was paused does not count.
  private boolean mayHaveExpired(PartitionKey key, Row was) {
    ItemHead head = was.head().withExpireAt(expiresAt(was));
    return key.equals(source) && was.kind() != Kind.ABSENT
        ? settings.stream().anyMatch(s -> s.pauses().expiry(head, "") <= clock.micros())
        : head.expireAt() <= clock.micros();
  }

  /// When the item may expire at the earliest. What comes out of the schedule too late for that has
  /// the whole time before it, from then.
  private static long expiresAt(Row was) {
    boolean late = was.kind() == Kind.SCHEDULED && was.head().expireAt() <= was.head().dueAt();
    return late ? was.head().dueAt() + History.EXPIRE.toNanos() / 1_000 : was.head().expireAt();
  }

  private boolean answered(PartitionKey key, String name) {
    return newAnswers.stream()
        .anyMatch(
            item -> item.id().partition().equals(key) && Rows.name(item.content()).equals(name));
  }

  /// What was acknowledged has happened.
  private void certainties(PartitionKey key, Map<String, Row> after) {
    Set<String> never = gone.computeIfAbsent(key, _ -> new HashSet<>());
    boolean othersToo = events.of(key).size() > 1;
    for (Told told : events.of(key)) {
      if (told.event() instanceof Event.Completed(_, var names) && !told.uncertain()) {
        never.addAll(names);
      }
      if (told.event() instanceof Event.Retried(_, var names, _) && !told.uncertain()) {
        assertThat(names)
            .as("what was retried leaves its place")
            .noneMatch(name -> {
              Row was = rows.row(key, name);
              return was.kind() != Kind.ABSENT
                  && was.head().position() == Rows.row(after, name).head().position();
            });
      }
      if (told.event() instanceof Event.Added(_, var names) && told.uncertain() && !othersToo) {
        long there = names.stream().filter(after::containsKey).count();
        assertThat(there).as("all or nothing: " + names).isIn(0L, (long) names.size());
      }
    }
    assertThat(after.keySet()).as("what was completed").noneMatch(never::contains);
  }

  @Override
  public String toString() {
    return rows.toString();
  }
}
