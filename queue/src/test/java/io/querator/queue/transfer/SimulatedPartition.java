package io.querator.queue.transfer;

import static java.util.Objects.requireNonNull;

import io.querator.queue.Command;
import io.querator.queue.Outcome;
import io.querator.queue.PartitionContext;
import io.querator.queue.QueueSettings;
import io.querator.queue.chain.ChainReader;
import io.querator.queue.loop.Mailbox;
import io.querator.queue.loop.PartitionLoop;
import io.querator.queue.loop.Submission;
import io.querator.queue.waiting.WaitingRoom;
import io.querator.storage.Claim;
import io.querator.storage.Epoch;
import io.querator.storage.Micros;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.PartitionStore;
import io.querator.storage.item.PageLimit;
import io.querator.storage.item.PositionRange;
import io.querator.storage.item.StoredItem;
import io.querator.storage.item.Subqueue;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.LowWater;
import io.querator.storage.state.StateEntry;
import io.querator.storage.state.StateKind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.random.RandomGenerator;

/// A partition of a [TransferHistory]: its current owner, and former owners that have not noticed
/// yet that they were replaced. All loops are stepped by hand.
final class SimulatedPartition {
  private static final long DEADLINE_MICROS = 5_000_000;

  final PartitionKey key;
  QueueSettings settings;

  private final PartitionStore truth;
  private final PartitionStore faulty;
  private final PartitionContext context;
  private final List<Owner> owners = new ArrayList<>();
  private long claims;

  /// One process that has opened the partition.
  final class Owner {
    final WaitingRoom room = new WaitingRoom(100);
    final Mailbox mailbox = new Mailbox(context.limits());
    final PartitionLoop loop;

    private Owner(Opened opened) {
      loop = new PartitionLoop(0, key, faulty, opened, settings, room, mailbox, context);
      loop.open();
    }

    <R> Outcome<R> call(Command<R> command) {
      Submission<R> submission =
          new Submission<>(command, Micros.of(context.clock().instant()) + DEADLINE_MICROS);
      mailbox.offer(submission);
      loop.step();
      return requireNonNull(submission.outcome.getNow(null), "a step answers its commands");
    }
  }

  /// @param truth the store behind `faulty`
  SimulatedPartition(
      PartitionKey key,
      QueueSettings settings,
      PartitionStore truth,
      PartitionStore faulty,
      PartitionContext context) {
    this.key = key;
    this.settings = settings;
    this.truth = truth;
    this.faulty = faulty;
    this.context = context;
    truth.create(key);
    takeOver();
  }

  /// Opens the partition in a new process. The previous owners keep running.
  void takeOver() {
    owners.removeIf(owner -> owner.loop.isClosed());
    owners.add(new Owner(open()));
  }

  Opened open() {
    Claim claim = new Claim("node", new UUID(0, ++claims), 1, claims);
    return (Opened) truth.open(Map.of(key, Epoch.NONE), claim).getFirst();
  }

  Owner owner() {
    if (owners.getLast().loop.isClosed()) {
      takeOver();
    }
    return owners.getLast();
  }

  /// Usually the current owner, but a message can also reach a former one.
  Owner anyOwner(RandomGenerator random) {
    return random.nextInt(4) > 0 ? owner() : owners.get(random.nextInt(owners.size()));
  }

  void stop() {
    owners.forEach(owner -> owner.loop.close(Outcome.Reason.SHUTDOWN));
  }

  /// An opening that is only good for reading.
  Opened reader() {
    Claim claim = new Claim("reader", new UUID(0, 0), 0, 0);
    return new Opened(key, claim, Epoch.NONE, Instant.EPOCH, LowWater.NONE, false, false);
  }

  /// The rows of items, without those of schedules.
  List<StoredItem> rows() {
    PositionRange all = new PositionRange(Long.MIN_VALUE, Long.MAX_VALUE);
    return truth.items(reader(), all, new PageLimit(10_000, Integer.MAX_VALUE)).stream()
        .filter(row -> row.head().dueAt() != Subqueue.SCHEDULES)
        .toList();
  }

  List<KeyEntry> keys() {
    return truth.keysAfter(reader(), null, PartitionStore.KEYS_MAX);
  }

  ChainReader chains() {
    return new ChainReader(truth, reader());
  }

  List<StateEntry> state(StateKind kind) {
    return truth.state(reader(), kind, "", PartitionStore.STATE_PAGE_MAX);
  }

  ReceiptCheck receipts() {
    return ReceiptCheck.read(truth, reader());
  }
}
