package io.querator.service.produce;

import static io.querator.service.produce.AffinityHarness.content;
import static io.querator.service.produce.AffinityHarness.done;
import static io.querator.service.produce.AffinityHarness.item;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.queue.AddCommand.NewItem;
import io.querator.queue.AddCommand.Produce;
import io.querator.queue.AddCommand.RequestKey;
import io.querator.queue.Command;
import io.querator.queue.ControlCommand;
import io.querator.queue.ItemId;
import io.querator.queue.LeasedItem;
import io.querator.queue.Produced;
import io.querator.queue.model.TransferItem;
import io.querator.queue.model.Unique;
import io.querator.service.TestService;
import io.querator.service.routing.QueueView;
import io.querator.storage.Micros;
import io.querator.storage.PartitionKey;
import io.querator.storage.catalog.FlowLimit;
import io.querator.storage.database.Database;
import io.querator.storage.item.AffinityKey;
import io.querator.storage.item.ItemFlow;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Stream;

/// A random history with changes of the partition count, restarts, and senders that have not heard
/// of a change. Groups keep their order and lock, tenants their limit, and unique items are dropped
/// exactly when they must be.
public final class AffinityHistory {
  private static final int LEASED_MAX = 2;
  private static final Duration JUMP = Duration.ofMinutes(20);
  private static final Duration DELAY = Duration.ofMinutes(30);

  /// Ends with the third jump.
  private static final Unique FOR_A_TIME =
      new Unique(Unique.While.WITHIN, Micros.of(Duration.ofMinutes(59)), false, 0);

  private final Random random;
  private final AffinityHarness affinityKeys;

  /// The items that are not completed, oldest first.
  private final List<String> open = new ArrayList<>();

  private final List<LeasedItem> leased = new ArrayList<>();

  /// By group, the number of jumps after which its time has ended.
  private final Map<String, Integer> uniqueUntil = new HashMap<>();

  /// Requests whose keys are still remembered.
  private final List<Runnable> repeats = new ArrayList<>();

  /// The queue before its changes since the last start.
  private final List<QueueView> views = new ArrayList<>();

  /// Where the items of each affinity key were produced to.
  private final Map<AffinityKey, Map<String, PartitionKey>> places = new HashMap<>();

  private int jumps;
  private int numbered;
  private int handOvers;

  private AffinityHistory(AffinityHarness affinityKeys, long seed) {
    this.affinityKeys = affinityKeys;
    random = new Random(seed);
  }

  /// @param open gives the same data at each start of the service, which closes it
  /// @return how often an affinity key has gone to another partition
  public static int run(Function<InstantSource, Database> open, long seed, int steps) {
    try (AffinityHarness affinityKeys =
        new AffinityHarness(open, 1, new FlowLimit(LEASED_MAX, 0, 0, false))) {
      AffinityHistory history = new AffinityHistory(affinityKeys, seed);
      history.run(steps);
      return history.handOvers;
    } catch (RuntimeException | AssertionError e) {
      throw new AssertionError("history failed, run again with -Dseed=" + seed, e);
    }
  }

  private void run(int steps) {
    for (int step = 0; step < steps; step++) {
      step();
    }

    await()
        .atMost(Duration.ofSeconds(60))
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(1))
        .until(() -> {
          jump();
          lease();
          leased.forEach(this::complete);
          leased.clear();
          return open.isEmpty();
        });
    assertThat(affinityKeys.lease()).isEmpty();
  }

  private void step() {
    switch (random.nextInt(20)) {
      case 0, 1, 2 -> produce();
      case 3, 4, 5 -> produceUnique();
      case 6 -> redrive();
      case 7, 8 -> repeats.forEach(Runnable::run);
      case 9, 12 -> {
        views.add(affinityKeys.view());
        affinityKeys.repartition(1 + random.nextInt(6));
      }
      case 10 -> jump();
      case 11 -> {
        if (random.nextInt(6) == 0) {
          views.clear();
          affinityKeys.restart();
        } else {
          affinityKeys
              .queue()
              .partitions()
              .forEach(slot -> slot.call(new ControlCommand.Reload(), affinityKeys.soon()));
        }
      }
      case 13, 14 -> lease();
      case 15, 16, 17, 18 -> workOff();
      default -> leased.removeIf(this::maybeEnd);
    }
  }

  /// Only an affinity key that has run empty moves.
  private void workOff() {
    do {
      leased.removeIf(this::maybeEnd);
      lease();
    } while (!leased.isEmpty());
  }

  private void jump() {
    affinityKeys.advance(JUMP);
    jumps++;
    repeats.clear();
  }

  private AffinityCalls sender() {
    return views.isEmpty() || random.nextBoolean()
        ? affinityKeys.queue().affinityKeys()
        : affinityKeys.behind(views.get(random.nextInt(views.size())));
  }

  /// Two of the tenants get names that have the same hash.
  private static String tenant(String name) {
    return switch (name) {
      case "t0" -> "customer-1112";
      case "t1" -> "customer-14445";
      default -> name;
    };
  }

  /// @param kind what the name of its group begins with; empty: it has a tenant alone
  private String text(String kind) {
    String tenant = kind.isEmpty() || random.nextBoolean() ? tenant("t" + name()) : "";
    String group = kind.isEmpty() ? "" : kind + (tenant.isEmpty() ? name() : 0);
    return tenant + "/" + group + "/" + numbered++;
  }

  /// Few are in use at a time, so that they meet.
  private int name() {
    return numbered / 40 + random.nextInt(2);
  }

  private void produce() {
    List<String> texts = new ArrayList<>();
    do {
      texts.add(text(random.nextInt(4) == 0 ? "" : "ordered"));
    } while (random.nextBoolean());
    RequestKey key = random.nextBoolean() ? TestService.key(texts.getFirst()) : null;
    if (key == null && random.nextInt(3) == 0) {
      texts.add(random.nextInt(texts.size()), "//" + numbered++);
    }
    Produce command = new Produce(texts.stream().map(AffinityHarness::item).toList(), 0, key, true);
    Produced first = send(command);
    assertThat(first.ids()).hasSameSizeAs(texts);
    for (int i = 0; i < texts.size(); i++) {
      added(texts.get(i), first.ids().get(i));
    }
    if (key != null) {
      repeats.add(() -> assertThat(send(command).result()).isEqualTo(Produced.Result.REPEATED));
    }
  }

  private void added(String text, ItemId id) {
    AffinityKey affinityKey = AffinityKey.of(content(text));
    if (!affinityKey.isNone()) {
      Map<String, PartitionKey> others = places.computeIfAbsent(affinityKey, _ -> new HashMap<>());
      if (!others.isEmpty() && !others.containsValue(id.partition())) {
        handOvers++;
      }
      others.keySet().retainAll(open);
      others.put(text, id.partition());
      assertThat(others.values())
          .as("partitions of " + others.keySet())
          .containsOnly(id.partition());
    }
    open.add(text);
  }

  private Produced send(Produce command) {
    return done(sender().produce(command, affinityKeys.soon()).outcome());
  }

  private void produceUnique() {
    boolean timed = random.nextBoolean();
    String text = text(timed ? "timed" : "once");
    boolean stands =
        timed ? uniqueUntil.getOrDefault(group(text), 0) > jumps : firstOpen(text).isPresent();
    long at = random.nextBoolean() ? affinityKeys.in(DELAY) : Command.AT_ONCE;
    NewItem item = new NewItem(content(text), at, timed ? FOR_A_TIME : Unique.DONE);
    Produced produced = send(new Produce(List.of(item), 0, null, true));
    assertThat(produced.duplicates()).as(text).hasSize(stands ? 1 : 0);
    if (!stands) {
      added(text, produced.ids().getFirst());
      uniqueUntil.put(group(text), jumps + 3);
    }
  }

  private void redrive() {
    List<String> texts = List.of(text("ordered"), text("ordered"));
    List<TransferItem> items =
        texts.stream().map(text -> new TransferItem(text, content(text))).toList();
    repeats.add(() -> done(sender().legacyRedrive(items, (_, _) -> {}, affinityKeys.soon())));
    repeats.getLast().run();
    open.addAll(texts);
  }

  private void lease() {
    for (LeasedItem item : affinityKeys.lease()) {
      String text = TestService.payload(item);
      ItemFlow flow = item.extra().flow();
      assertThat(open).contains(text);
      if (!flow.group().isEmpty()) {
        assertThat(leasedOf(group(text))).as("beside " + text).isEmpty();
      }
      if (!flow.tenant().isEmpty()) {
        assertThat(leasedOf(flow.tenant() + "/")).as("beside " + text).hasSizeLessThan(LEASED_MAX);
      }
      if (flow.group().startsWith("ordered")) {
        assertThat(firstOpen(text)).contains(text);
      }
      leased.add(item);
    }
  }

  private boolean maybeEnd(LeasedItem item) {
    if (random.nextInt(3) == 0) {
      return false;
    }
    if (random.nextInt(item.extra().flow().group().isEmpty() ? 2 : 20) == 0) {
      affinityKeys.retry(item, random.nextBoolean() ? DELAY : Duration.ZERO);
    } else {
      complete(item);
    }
    return true;
  }

  private void complete(LeasedItem item) {
    affinityKeys.complete(item);
    assertThat(open.remove(TestService.payload(item))).isTrue();
  }

  private Stream<String> leasedOf(String prefix) {
    return leased.stream().map(TestService::payload).filter(text -> text.startsWith(prefix));
  }

  private Optional<String> firstOpen(String text) {
    return open.stream().filter(other -> other.startsWith(group(text))).findFirst();
  }

  private static String group(String text) {
    return text.substring(0, text.lastIndexOf('/') + 1);
  }
}
