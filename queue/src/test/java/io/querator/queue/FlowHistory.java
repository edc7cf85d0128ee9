package io.querator.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.AddCommand.NewItem;
import io.querator.queue.FlowModel.State;
import io.querator.queue.flow.GroupHeadMarker;
import io.querator.queue.loop.Submission;
import io.querator.queue.model.Unique;
import io.querator.queue.waiting.Waiter;
import io.querator.storage.Faults.CommitFault;
import io.querator.storage.StorageException;
import io.querator.storage.catalog.FlowLimit;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.catalog.QueueDefinition.RetryRule;
import io.querator.storage.catalog.TenantRule;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Random calls, several a turn, with failed commits and new owners, beside a [FlowModel].
final class FlowHistory {
  private static final long SECOND = 1_000_000;

  /// The two customers have the same hash, and different rules.
  private static final String TWO = "customer-1112";

  private static final String FREE = "customer-14445";
  private static final List<String> TENANTS = List.of("", "", FREE, TWO, "slow", "paused");

  /// It has 32 tenant backlogs, of which the items without a tenant take one for each priority.
  private static final int TENANTS_IN_SMALL_MEMORY = 27;

  /// What a history uses besides tenants, groups, limits and unique items.
  enum Feature {
    /// Most unique items have a unique key.
    UNIQUE_KEYS,
    /// All items have a group, and are overdue after a minute.
    STRICT_ORDER,
    HOLDS
  }

  private final SplittableRandom random;
  private final FlowHarness queue;
  private final LoopHarness loop;
  private final FlowModel model;
  private final boolean roomy;
  private final int groups;
  private final boolean manyTenants;
  private final boolean uniqueKeys;
  private final boolean strict;
  private final boolean holds;

  /// All that were ever leased.
  private final List<ItemId> ids = new ArrayList<>();

  /// The ids of the last worker call.
  private List<ItemId> lastNamed = List.of();

  private final List<Runnable> afterTurn = new ArrayList<>();
  private int items;

  FlowHistory(long seed, Feature... features) {
    uniqueKeys = List.of(features).contains(Feature.UNIQUE_KEYS);
    strict = List.of(features).contains(Feature.STRICT_ORDER);
    holds = List.of(features).contains(Feature.HOLDS);
    random = new SplittableRandom(seed);
    roomy = oneIn(3);
    groups = oneIn(2) ? 2 : 15;
    manyTenants = oneIn(5);
    Flow flow =
        new Flow(
            Duration.ofDays(1),
            new FlowLimit(oneIn(4) ? 6 : 0, oneIn(8) ? 0.5 : 0, 4, false),
            oneIn(2) ? 0 : 3,
            List.of(
                new TenantRule(TWO, 3, new FlowLimit(2, 0, 0, false)),
                new TenantRule("slow", 0, new FlowLimit(0, 0.1, 2, false)),
                new TenantRule("paused", 0, new FlowLimit(0, 0, 0, true))));
    QueueSettings settings = strict ? strictSettings(flow) : FlowHarness.settings(flow);
    queue =
        new FlowHarness(
            settings, roomy ? PartitionLimits.DEFAULT : LoopHarness.small(4, random.nextInt(1, 5)));
    loop = queue.loop;
    model = new FlowModel(flow, strict, loop.clock.micros());
  }

  private static QueueSettings strictSettings(Flow flow) {
    Duration minute = Duration.ofMinutes(1);
    RetryRule retries = new RetryRule(Duration.ZERO, FlowModel.SPARED_DELAY, 0, true);
    return new QueueSettings(
            "", minute, minute, FlowModel.STRICT_ATTEMPTS, "dead", retries, false, flow)
        .withStrictOrder(true);
  }

  private void restart() {
    loop.restart();
    model.restarted();
  }

  void run(int steps) {
    for (int i = 0; i < steps; i++) {
      switch (random.nextInt(20)) {
        case 0 -> restart();
        case 1, 2, 3 -> {
          loop.advance(Duration.ofSeconds(random.nextInt(1, 30)));
          model.passTo(loop.clock.micros());
        }
        case 4 -> leaseToNobody();
        case 5 -> failARead();
        default -> turn();
      }
      loop.settle();
      PartitionStats stats = loop.loop.stats();
      assertThat(stats.leased()).as("leased").isEqualTo(model.in(State.LEASED).count());
      assertThat(stats.scheduled()).as("scheduled").isEqualTo(model.in(State.SCHEDULED).count());
      assertThat(stats.waiting()).as("waiting").isEqualTo(model.in(State.WAITING).count());
      assertThat(stats.retrying().blockedGroups()).as("blocked").isEqualTo(model.blockedGroups());
    }
    finish();
  }

  private boolean oneIn(int n) {
    return random.nextInt(n) == 0;
  }

  private void turn() {
    for (int n = random.nextInt(4); n > 0; n--) {
      command();
    }
    Waiter waiter = oneIn(3) ? null : loop.wait("worker", random.nextInt(1, 9));
    loop.nextCommit = oneIn(15) ? CommitFault.NOT_COMMITTED : CommitFault.NONE;
    boolean undisturbed = loop.nextCommit == CommitFault.NONE;
    loop.settle();
    loop.settle();
    loop.nextCommit = CommitFault.NONE;
    if (!undisturbed) {
      model.mayHaveForgottenDeliveries();
    }
    afterTurn.forEach(Runnable::run);
    afterTurn.clear();
    if (waiter != null && collect(waiter, roomy && undisturbed).isEmpty()) {
      checkNothingIsWithheld();
      assertThat(loop.loop.stats().ready()).as("published as ready").isZero();
    }
  }

  /// Only a tenant may have to wait, and only while memory is full of others that are held back.
  private void checkNothingIsWithheld() {
    assertThat(model.due(_ -> true))
        .as("withheld")
        .allMatch(item ->
            !roomy
                && !item.flow.tenant().isEmpty()
                && model.tenantsHeldBack() >= TENANTS_IN_SMALL_MEMORY);
  }

  private List<LeasedItem> collect(Waiter waiter, boolean byPriority) {
    loop.room.leave(waiter, Outcome.Reason.TIMEOUT);
    List<LeasedItem> lease = LoopHarness.items(waiter);
    model.leased(lease, byPriority);
    ids.addAll(FlowHarness.ids(lease));
    return lease;
  }

  private void leaseToNobody() {
    Waiter waiter = loop.wait("gone", 5);
    loop.duringCommit = () -> loop.room.abandon(waiter);
    loop.loop.step();
    loop.duringCommit = () -> {};
    loop.room.abandon(waiter);
  }

  /// Perhaps in the middle of dealing: the call must be left waiting.
  private void failARead() {
    Waiter waiter = loop.wait("worker", 8);
    loop.duringRead =
        () -> {
          throw new StorageException.Unavailable("on purpose", null);
        };
    loop.loop.step();
    loop.duringRead = () -> {};
    model.mayHaveForgottenDeliveries();
    if (loop.loop.stats().status() == PartitionStats.Status.FAILING) {
      assertThat(loop.room.leave(waiter, Outcome.Reason.TIMEOUT)).isTrue();
      restart();
    }
    collect(waiter, false);
  }

  private <R> void submit(Command<R> command, Consumer<R> answered) {
    Submission<R> submission = loop.submit(command);
    afterTurn.add(() -> answered.accept(((Outcome.Done<R>) submission.outcome.join()).value()));
  }

  private void command() {
    List<ItemId> named = oneIn(6) ? lastNamed : someIds();
    lastNamed = named;
    long delay = oneIn(3) ? random.nextInt(1, 40) * SECOND : 0;
    long at = loop.clock.micros() + delay;
    switch (named.isEmpty() ? 0 : random.nextInt(12)) {
      case 0, 1, 2, 3 -> produce(at);
      case 4, 5, 6 ->
          submit(new LeaseCommand.Complete(named, true), lost -> model.completed(named, lost));
      case 7, 8 ->
          submit(retry(named, at, false), lost -> model.retried(model.named(named, lost), at));
      case 9 -> {
        long hold = holds && oneIn(2) ? random.nextInt(1, 40) * SECOND : 0;
        submit(
            new LeaseCommand.Release(named, delay, hold),
            lost -> {
              model.released(model.named(named, lost), at);
              model.hold(hold);
            });
      }
      case 10 ->
          submit(
              new LeaseCommand.Extend(named, 0),
              answers ->
                  answers.stream()
                      .filter(one -> !one.isLost())
                      .forEach(one ->
                          model.extended(
                              model.named(List.of(one.id()), List.of()).getFirst(),
                              one.deadline())));
      default -> {
        if (oneIn(6)) {
          clear(new RemovalCommand.Clear(oneIn(2), oneIn(2), oneIn(2)));
        } else {
          submit(retry(named, at, true), lost -> model.rejected(model.named(named, lost)));
        }
      }
    }
  }

  private static LeaseCommand.Retry retry(List<ItemId> named, long at, boolean dead) {
    return new LeaseCommand.Retry(
        named.stream().map(id -> new LeaseCommand.RetryItem(id, at, dead)).toList(), true);
  }

  /// Some that are leased, some whose leases have run out, and perhaps any other.
  private List<ItemId> someIds() {
    Stream<ItemId> late =
        ids.isEmpty() || oneIn(2) ? Stream.of() : Stream.of(ids.get(random.nextInt(ids.size())));
    Stream<ItemId> expired = model.lateIds().stream().filter(_ -> oneIn(4));
    Stream<ItemId> leased = model.in(State.LEASED).filter(_ -> oneIn(3)).map(item -> item.id);
    return Stream.of(late, expired, leased).flatMap(some -> some).distinct().toList();
  }

  private void clear(RemovalCommand.Clear clear) {
    submit(
        clear,
        _ -> {
          model.mayHaveForgottenDeliveries();
          model.items.removeIf(item ->
              switch (item.state) {
                case SCHEDULED -> clear.scheduled();
                case WAITING -> clear.ready();
                case LEASED -> clear.ready() && clear.leased();
              });
        });
  }

  private void produce(long at) {
    Unique.While during = Unique.While.values()[random.nextInt(3)];
    Unique unique =
        oneIn(3) || (uniqueKeys && oneIn(2))
            ? new Unique(during, during == Unique.While.WITHIN ? 45 * SECOND : 0, oneIn(2), 0)
            : null;
    int count = unique != null && unique.replace() ? 1 : random.nextInt(1, 8);
    List<String> texts = Stream.generate(() -> text(unique)).limit(count).toList();
    List<NewItem> given =
        texts.stream().map(text -> new NewItem(FlowHarness.content(text), at, unique)).toList();
    submit(
        new AddCommand.Produce(given, 0, null, true),
        answer -> {
          for (int i = 0; i < count; i++) {
            model.produced(
                texts.get(i), given.get(i), answer.ids().get(i), answer.duplicates().contains(i));
          }
        });
  }

  private String text(@Nullable Unique unique) {
    String tenant =
        manyTenants && !oneIn(4)
            ? "t" + random.nextInt(40)
            : TENANTS.get(random.nextInt(TENANTS.size()));
    String group = unique == null && !strict && oneIn(3) ? "" : "g" + random.nextInt(groups);
    items++;
    String urgency = oneIn(6) ? "!" : "";
    String key = uniqueKeys && unique != null && !oneIn(6) ? ":" + uniqueKey(unique) + urgency : "";
    return tenant + "/" + group + key + "/" + items + urgency;
  }

  /// A period alone adds items while others wait, and only the last of those would be found.
  private String uniqueKey(Unique unique) {
    boolean periodAlone = unique.during() == Unique.While.WITHIN && !unique.replace();
    return (periodAlone ? "p" : "k") + random.nextInt(2);
  }

  /// Without limits everything comes once, or has expired; and nothing stays behind.
  private void finish() {
    if (strict) {
      assertThat(loop.dead).as("dead despite strict order").isEmpty();
    }
    queue.ask(new ControlCommand.Configure(FlowHarness.settings(Flow.NONE)));
    loop.dead.clear();
    loop.advance(Duration.ofMinutes(2));
    List<String> rest = new ArrayList<>();
    if (oneIn(2)) {
      rest.addAll(queue.workOff(20));
    }
    for (int i = 0; i < 3; i++) {
      loop.advance(FlowHarness.EXPIRY);
    }
    loop.dead.forEach(
        item -> rest.add(new String(item.content().payload(), StandardCharsets.UTF_8)));

    assertThat(rest)
        .containsExactlyInAnyOrderElementsOf(model.items.stream().map(item -> item.text).toList());
    assertThat(loop.storedRows()).isEmpty();
    assertThat(loop.storedKeys()).isEmpty();
    assertThat(loop.storedLeases()).noneMatch(GroupHeadMarker::is);
    assertThat(loop.memory.usedBytes()).isZero();
  }
}
