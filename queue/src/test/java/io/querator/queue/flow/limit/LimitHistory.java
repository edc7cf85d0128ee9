package io.querator.queue.flow.limit;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.ControlCommand;
import io.querator.queue.Outcome;
import io.querator.queue.QueueSettings;
import io.querator.queue.flow.FlowStats;
import io.querator.queue.loop.Mailbox;
import io.querator.queue.loop.PartitionLoop;
import io.querator.queue.loop.Submission;
import io.querator.storage.Faults;
import io.querator.storage.catalog.FlowLimit;
import io.querator.storage.item.Subqueue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// One random history of a [DividedQueue]. Owners are replaced and go on as if they were not, new
/// ones know old definitions, the limits and the partition count change, and messages are lost or
/// come late. Anything may happen between two messages of a keeper. At the end all items must be
/// delivered.
public final class LimitHistory {
  private static final int PARTITIONS_MAX = 4;
  private static final int NESTING_MAX = 2;

  private final SplittableRandom random;
  private final Defect defect;
  private final DividedQueue queue;

  /// What a node may know while the catalogue is away: all since the limits were last changed.
  private final List<QueueSettings> definitions = new ArrayList<>();

  private final List<Runnable> late = new ArrayList<>();
  private final List<Opening> openings = new ArrayList<>();
  private int count;
  private int nesting;

  /// What is done to messages so that one rule of the protocol does not hold.
  public enum Defect {
    NONE,
    /// A keeper goes on under the next owner of the first partition.
    NO_FENCE,
    /// Every ticket is good.
    NO_TICKETS,
    /// A part counts as free although its leases last.
    LEASES_FORGOTTEN,
    /// A part comes with a full bucket.
    TOKENS_MADE
  }

  /// An owner of a partition, the true one or a former one.
  private final class Opening {
    final int partition;
    final PartitionLoop loop;
    final Mailbox mailbox;
    final Map<LimitScope, LimitCoordinator> keepers = new HashMap<>();
    boolean inRound;

    Opening(int partition) {
      this.partition = partition;
      loop = queue.loop(partition).loop;
      mailbox = queue.loop(partition).mailbox;
    }

    @Nullable PartAnswer call(PartChange change) {
      var submission = new Submission<>(new ControlCommand.ChangePart(change), Long.MAX_VALUE);
      mailbox.offer(submission);
      loop.step();
      return submission.outcome.join() instanceof Outcome.Done<PartAnswer>(var answer)
          ? answer
          : null;
    }

    void round() {
      QueueSettings known = loop.settings();
      if (known.scope().divided() && !inRound) {
        inRound = true;
        keepers
            .computeIfAbsent(
                known.scope(), _ -> queue.keeper(known, (to, change) -> send(this, to, change)))
            .round();
        inRound = false;
      }
    }
  }

  public LimitHistory(long seed, Defect defect) {
    this.defect = defect;
    random = new SplittableRandom(seed);
    count = random.nextInt(1, PARTITIONS_MAX);
    int kind = random.nextInt(3);
    queue = new DividedQueue(limit(kind != 0, kind != 1), count);
    definitions.add(queue.settings);
    IntStream.range(0, count).forEach(partition -> openings.add(new Opening(partition)));
  }

  private FlowLimit limit(boolean leases, boolean rate) {
    return new FlowLimit(
        leases ? random.nextInt(1, 7) : 0,
        rate ? random.nextDouble(1, 8) : 0,
        rate ? random.nextInt(6) : 0,
        false);
  }

  public void run(int steps) {
    for (int i = 0; i < steps; i++) {
      step();
    }
    workOff();
  }

  private void step() {
    int partition = random.nextInt(count);
    switch (random.nextInt(16)) {
      case 0, 1 -> queue.produce(partition, random.nextInt(1, 5), random.nextBoolean() ? "" : "t");
      case 2, 3, 4 ->
          IntStream.range(0, count).forEach(each -> queue.lease(each, random.nextInt(1, 5)));
      case 5, 6 -> queue.complete(partition, random.nextInt(1, 5));
      case 7, 8 -> queue.advance(random.nextInt(800));
      case 9, 10, 11 -> opening(0).round();
      case 12 -> tell(partition);
      case 13 -> {
        if (!late.isEmpty()) {
          late.remove(random.nextInt(late.size())).run();
        }
      }
      default -> upset(partition);
    }
  }

  private void upset(int partition) {
    switch (random.nextInt(10)) {
      case 0, 1, 2 -> {
        // a node opens no partition that it does not know of
        List<QueueSettings> known =
            definitions.stream().filter(one -> queue.count(one) > partition).toList();
        queue.loop(partition).takeOver(known.get(random.nextInt(known.size())));
        openings.add(new Opening(partition));
      }
      case 3 -> queue.loop(partition).nextCommit = Faults.CommitFault.NOT_COMMITTED;
      case 4 -> repartition();
      case 5 -> {
        definitions.clear();
        define(limit(queue.limit().maxLeased() > 0, queue.limit().rate() > 0));
        IntStream.range(0, count).forEach(this::tell);
      }
      default -> tell(partition);
    }
  }

  /// Adds a partition, or drops one that is empty. After a drop there is no growth, since the new
  /// partition would be the dropped one here.
  private void repartition() {
    if (count > 1 && queue.loop(count - 1).loop.stats().total() == 0) {
      count--;
      define(queue.limit());
    } else if (count < PARTITIONS_MAX && count == queue.partitions.size()) {
      count++;
      define(queue.limit());
      openings.add(new Opening(count - 1));
    }
  }

  private void define(FlowLimit limit) {
    queue.define(limit, count);
    definitions.add(queue.settings);
  }

  private void tell(int partition) {
    queue.loop(partition).call(new ControlCommand.Configure(queue.settings));
  }

  /// The true owner, or now and then the one before.
  private Opening opening(int partition) {
    List<Opening> all = openings.stream().filter(one -> one.partition == partition).toList();
    return all.get(Math.max(0, all.size() - (random.nextInt(5) == 0 ? 2 : 1)));
  }

  private @Nullable PartAnswer send(Opening keeper, int partition, PartChange change) {
    if (nesting < NESTING_MAX && random.nextInt(10) == 0) {
      nesting++;
      IntStream.range(0, random.nextInt(20)).forEach(_ -> step());
      nesting--;
    }
    Supplier<@Nullable PartAnswer> delivery =
        () ->
            deliver(
                partition == 0 && defect != Defect.NO_FENCE ? keeper : opening(partition), change);
    int fate = random.nextInt(15);
    if (fate == 0) {
      late.add(() -> {
        var _ = delivery.get();
      });
      return null;
    }
    PartAnswer answer = delivery.get();
    return fate == 1 ? null : answer;
  }

  private @Nullable PartAnswer deliver(Opening to, PartChange change) {
    if (to.partition >= count) {
      return null;
    }
    PartAnswer answer =
        to.call(change instanceof PartChange.Raise raise ? spoiled(to, raise) : change);
    if (answer != null && defect == Defect.LEASES_FORGOTTEN) {
      return new PartAnswer(
          answer.ticket(),
          answer.tokens(),
          new FlowStats(Subqueue.PRIORITY_NORMAL, 0, 0, answer.stats().part(), 0, 0, 0));
    }
    return answer;
  }

  private PartChange spoiled(Opening to, PartChange.Raise raise) {
    PartAnswer fresh =
        defect == Defect.NO_TICKETS
            ? to.call(new PartChange.Lower(to.loop.settings().scope().version(), raise.atLeast()))
            : null;
    return new PartChange.Raise(
        fresh == null ? raise.ticket() : fresh.ticket(),
        raise.atLeast(),
        defect == Defect.TOKENS_MADE ? Double.MAX_VALUE : raise.tokens());
  }

  private void workOff() {
    IntStream.range(0, count).forEach(this::tell);
    LimitCoordinator keeper = queue.keeper(queue.settings, queue::send);
    for (long rounds = 3 * items() + 20; rounds > 0 && items() > 0; rounds--) {
      keeper.round();
      queue.advance(1_000);
      for (int partition = 0; partition < count; partition++) {
        queue.lease(partition, 10);
        queue.complete(partition, 100);
      }
    }
    assertThat(items()).as("items that were never delivered").isZero();
  }

  private long items() {
    return IntStream.range(0, count).mapToLong(one -> queue.loop(one).loop.stats().total()).sum();
  }
}
