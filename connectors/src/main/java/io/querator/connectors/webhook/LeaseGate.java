package io.querator.connectors.webhook;

import com.google.protobuf.Message;
import io.querator.api.Refusals;
import io.querator.api.push.PushedQueue;
import io.querator.client.Call;
import io.querator.client.LocalCalls;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueLeaseRequest;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueueNextRequest;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CountDownLatch;

/// Stands between a pusher's worker and the node, and controls what the worker leases. It holds
/// lease calls back while the queue's `url` rests or the node's [RequestBudget] is used up, and it
/// parks the items of resting tenants, so that they take none of the worker's slots. Thread-safe.
final class LeaseGate implements LocalCalls {
  private final LocalCalls node;
  private final PushedQueue queue;
  private final RequestBudget budget;
  private final Endpoints endpoints;
  private final ParkedLeases parked;
  private final boolean hasUrl;

  /// The largest payload of the last answer, as an estimate for the next one.
  private volatile int payloadBytes;

  LeaseGate(
      LocalCalls node,
      PushedQueue queue,
      RequestBudget budget,
      Endpoints endpoints,
      ParkedLeases parked) {
    this.node = node;
    this.queue = queue;
    this.budget = budget;
    this.endpoints = endpoints;
    this.parked = parked;
    hasUrl = !queue.target().url().isEmpty();
  }

  @Override
  @SuppressWarnings("unchecked") // The type of the request determines the type of the answer.
  public <Q extends Message, A extends Message> A call(Call<Q, A> call, Q request, Duration timeout)
      throws RefusedException {
    return switch (request) {
      case QueueLeaseRequest lease -> (A) lease(lease, timeout);
      case QueueNextRequest next -> (A) next(next, timeout);
      default -> node.call(call, request, timeout);
    };
  }

  private QueueLeaseResponse lease(QueueLeaseRequest request, Duration timeout)
      throws RefusedException {
    try {
      if (hasUrl) {
        endpoints.awaitUnblocked(Pusher.ONLY_ENDPOINT);
      }
      budget.awaitRoom();
      if (!queue.isCurrent()) {
        // The worker is about to be stopped, and will interrupt this call.
        new CountDownLatch(1).await();
      }
      QueueLeaseRequest limited =
          request.toBuilder().setBatchSize(Math.clamp(room(), 1, request.getBatchSize())).build();
      return admit(node.call(Call.QUEUE_LEASE, limited, timeout));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RefusedException e) {
      if (queue.isCurrent()) {
        throw e;
      }
    }
    return QueueLeaseResponse.getDefaultInstance();
  }

  private QueueLeaseResponse next(QueueNextRequest request, Duration timeout)
      throws RefusedException {
    int items = Math.min(room(), request.getBatchSize());
    if (items == 0 || !queue.isCurrent()) {
      // The worker then completes its items with a plain call, and leases when its turn has come.
      throw new RefusedException(Refusals.invalid("nothing may be leased now").reply());
    }
    return admit(
        node.call(Call.QUEUE_NEXT, request.toBuilder().setBatchSize(items).build(), timeout));
  }

  /// How many items may be leased now.
  private int room() {
    return switch (hasUrl ? endpoints.state(Pusher.ONLY_ENDPOINT) : Endpoints.State.OPEN) {
      case OPEN -> budget.room(payloadBytes);
      case DUE -> 1;
      case BLOCKED -> 0;
    };
  }

  /// Parks the items that cannot be sent now. Of each tenant, it keeps a prefix of the items, so
  /// that groups stay in order.
  private QueueLeaseResponse admit(QueueLeaseResponse answer) {
    QueueLeaseResponse.Builder admitted = answer.toBuilder().clearItems();
    Map<String, Integer> allowed = new HashMap<>();
    long bytesLeft = budget.freeBytes();
    for (QueueLeaseItem item : answer.getItemsList()) {
      String endpoint = hasUrl ? Pusher.ONLY_ENDPOINT : item.getTenant();
      int left = allowed.computeIfAbsent(endpoint, this::itemsAllowed);
      int bytes = item.getBytes().size();
      if (left > 0 && (bytes <= bytesLeft || admitted.getItemsCount() == 0)) {
        allowed.put(endpoint, left - 1);
        bytesLeft -= bytes;
        // A request cannot crash the node, so no item has to run alone after a lost lease.
        admitted.addItems(item.getIsolated() ? item.toBuilder().clearIsolated().build() : item);
      } else {
        allowed.put(endpoint, 0);
        parked.add(answer.getPartition(), item, endpoint);
      }
    }
    answer.getItemsList().stream()
        .mapToInt(item -> item.getBytes().size())
        .max()
        .ifPresent(bytes -> payloadBytes = bytes);
    return admitted.build();
  }

  private int itemsAllowed(String endpoint) {
    return switch (endpoints.state(endpoint)) {
      case OPEN -> Integer.MAX_VALUE;
      case DUE -> 1;
      case BLOCKED -> 0;
    };
  }
}
