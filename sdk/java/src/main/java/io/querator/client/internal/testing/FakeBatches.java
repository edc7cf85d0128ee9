package io.querator.client.internal.testing;

import static io.querator.client.work.Internals.attemptOf;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.querator.client.internal.worker.BatchCall;
import io.querator.client.internal.worker.BatchCalls;
import io.querator.client.internal.worker.BatchRoute;
import io.querator.client.internal.worker.Delivery;
import io.querator.client.internal.worker.Handlers;
import io.querator.client.internal.worker.Held;
import io.querator.client.internal.worker.WorkerSettings;
import io.querator.client.work.BatchHandler;
import io.querator.client.work.Ending;
import io.querator.client.work.Item;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Runs batch handlers in the fakes, with the [BatchCalls] of a real worker.
public final class FakeBatches {
  private FakeBatches() {}

  /// Runs one attempt of each job that `lease` returns an item for. A batch has the jobs that are
  /// due at that moment, and one job of each group.
  ///
  /// @return the outcome of each job, batch by batch
  static List<Ending> drain(
      List<FakeJob> waiting,
      WorkerSettings worker,
      String seenAs,
      Function<FakeJob, Optional<Item<byte[]>>> lease) {
    List<Ending> endings = new ArrayList<>();
    List<FakeJob> left = new LinkedList<>(waiting);
    while (true) {
      Map<Held, FakeJob> jobs = new LinkedHashMap<>();
      BatchCalls calls = fill(left, worker, seenAs, lease, jobs);
      if (calls == null) {
        return endings;
      }
      run(calls, held -> requireNonNull(jobs.get(held)).running = held.item);
      jobs.forEach((held, job) -> {
        endings.add(job.settle(held.item, attemptOf(held.item).outputs, held.decided()));
        job.noteDeclined(worker.handlers(), held.item);
      });
    }
  }

  /// Moves the jobs of the next batch from `left` to `jobs`, and returns null if there are none.
  private static @Nullable BatchCalls fill(
      List<FakeJob> left,
      WorkerSettings worker,
      String seenAs,
      Function<FakeJob, Optional<Item<byte[]>>> lease,
      Map<Held, FakeJob> jobs) {
    BatchCalls calls = null;
    BatchRoute<?> route = null;
    Iterator<FakeJob> candidates = left.iterator();
    while (candidates.hasNext() && jobs.size() < worker.batching().size()) {
      FakeJob job = candidates.next();
      BatchRoute<?> own = worker.handlers().findBatch(seenAs, job.item.getKind());
      Optional<Item<byte[]>> item =
          calls == null || own == route ? lease.apply(job) : Optional.empty();
      if (item.isPresent()) {
        candidates.remove();
        route = own;
        calls = calls == null ? new BatchCalls(worker.handlers(), own) : calls;
        Held held = new Held(item.get(), Delivery.NONE);
        held.sent = ByteString.copyFrom(held.item.payload());
        calls.add(held);
        jobs.put(held, job);
      }
    }
    return calls;
  }

  /// Runs one batch of these payloads, and returns their outcomes in order.
  public static <T> List<Ending> run(BatchHandler<T> handler, List<T> payloads) {
    Map<String, GivenPayload<T>> byId = new HashMap<>();
    BatchRoute<T> route =
        new BatchRoute<>(item -> requireNonNull(byId.get(item.id())).forCall(), handler);
    BatchCalls calls = new BatchCalls(Handlers.of(route), route);
    for (T payload : payloads) {
      Item<byte[]> item = FakeJob.newItem(byId.size() + 1);
      byId.put(item.id(), new GivenPayload<>(requireNonNull(payload, "payload")));
      calls.add(new Held(item, Delivery.NONE));
    }
    run(calls, held -> {});
    return calls.items().stream().map(Held::decided).toList();
  }

  /// @param starting is told about each item of a call before that call
  private static void run(BatchCalls calls, Consumer<Held> starting) {
    for (BatchCall call = calls.next(_ -> true); call != null; call = calls.next(_ -> true)) {
      call.items().forEach(starting);
      BatchCall.Result result = call.run(null, false);
      // A failed assertion in the handler must fail the test.
      if (result instanceof BatchCall.Thrown thrown
          && thrown.failure().error() instanceof Error error) {
        throw error;
      }
      calls.ended(call, result);
    }
    calls.conclude();
  }
}
