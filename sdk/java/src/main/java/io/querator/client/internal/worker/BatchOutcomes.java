package io.querator.client.internal.worker;

import io.querator.client.internal.transport.QueueCalls;
import io.querator.client.internal.transport.Queues;
import io.querator.client.work.Ending;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Reports the outcomes of the batches that have ended. Owned by the [WorkLoop].
///
/// The requests for one batch and partition follow each other. All completes go first, in one
/// request, because a node takes back the later items of a group when an earlier one is retried or
/// released. For the same reason, a plain release comes after the outcome that has caused it.
final class BatchOutcomes {
  private final Mailbox mailbox;
  private final Queues queues;
  private final BatchLoop batches;
  private final Polls polls;
  private final Receipts receipts;
  private final List<Lane> lanes = new ArrayList<>();

  private enum Stage {
    COMPLETE,
    RETRY,
    DELAYED_RELEASE,
    RELEASE;

    static Stage of(Held held) {
      Ending ending = held.decided();
      return switch (ending.kind()) {
        case COMPLETED -> COMPLETE;
        case RETRIED, REJECTED -> RETRY;
        case RELEASED -> ending.delay() == null ? RELEASE : DELAYED_RELEASE;
        case LOST -> throw new IllegalStateException("nothing is sent for a lost lease");
      };
    }
  }

  /// The items of one batch and partition.
  private static final class Lane {
    final List<Held> items = new ArrayList<>();

    /// When the next request may begin.
    long opensAt;
  }

  BatchOutcomes(Mailbox mailbox, Queues queues, BatchLoop batches, Polls polls) {
    this.mailbox = mailbox;
    this.queues = queues;
    this.batches = batches;
    this.polls = polls;
    this.receipts = new Receipts(mailbox, batches, polls);
  }

  void turn() {
    for (LeasedBatch batch : batches.takeEnded()) {
      Map<Integer, Lane> byPartition = new LinkedHashMap<>();
      for (Held held : batch.items()) {
        byPartition.computeIfAbsent(held.item.partition(), absent -> new Lane()).items.add(held);
      }
      lanes.addAll(byPartition.values());
    }
    for (Lane lane : lanes) {
      if (mailbox.due(lane.opensAt)) {
        lane.items.removeIf(held -> held.settled);
        sendNext(lane);
      }
    }
    lanes.removeIf(lane -> lane.items.isEmpty());
  }

  private void sendNext(Lane lane) {
    List<Held> items = nextRequest(lane.items);
    if (items.isEmpty() || items.stream().allMatch(batches.holds()::postpone)) {
      return;
    }
    // A stopping worker must not lease the released items again through its own pending poll.
    if (items.get(0).decided().kind() == Ending.Kind.RELEASED
        && polls.isExhausted()
        && !polls.isQuiet()) {
      return;
    }
    Batch request = Batch.of(items, mailbox.now());
    QueueCalls calls = queues.of(request.queue());
    lane.opensAt = Mailbox.NEVER;
    mailbox.call(
        () -> calls.settle(request),
        missed -> {
          lane.opensAt = 0;
          receipts.answered(request, missed);
        },
        failure -> {
          lane.opensAt = request.againAt(mailbox.now());
          receipts.failed(calls, request, failure);
        });
  }

  private static List<Held> nextRequest(List<Held> items) {
    List<Held> request = new ArrayList<>(items.size());
    Stage earliest = Stage.RELEASE;
    for (Held held : items) {
      Stage stage = Stage.of(held);
      if (stage.compareTo(earliest) < 0) {
        earliest = stage;
        request.clear();
      }
      if (stage == earliest && (request.isEmpty() || fits(request, held, stage))) {
        request.add(held);
      }
    }
    return request;
  }

  private static boolean fits(List<Held> request, Held held, Stage stage) {
    return request.size() < Batch.itemsMax(held.decided().kind())
        && (stage != Stage.DELAYED_RELEASE || held.release().equals(request.get(0).release()));
  }
}
