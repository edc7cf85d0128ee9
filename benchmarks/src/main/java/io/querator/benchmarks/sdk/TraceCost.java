package io.querator.benchmarks.sdk;

import com.google.protobuf.Message;
import io.querator.client.Call;
import io.querator.client.TraceParent;
import io.querator.client.message.QueueCompleteRequest;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueLeaseRequest;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// What traces cost a node and its database, in processor time for an item's whole life. Arguments:
/// the items in a call, then the process ids of both. The node needs a collector.
///
/// The cost of sampling 1 % is below the noise of a run. So items without a trace, with one that is
/// not sampled, and with a sampled one take turns; a share costs that share of the difference.
record TraceCost(Trial trial, List<ProcessHandle> roots, int batch) {
  private static final int WARM_UP_ROUNDS = 6;
  private static final int ROUNDS = 9;
  private static final Duration TURN = Duration.ofMillis(600);

  /// Microseconds an item.
  private record Round(double without, double unsampled, double sampled) {}

  static void main(String[] arguments) {
    if (arguments.length < 2) {
      throw new IllegalArgumentException("usage: TraceCost BATCH PID...");
    }
    List<ProcessHandle> roots =
        Stream.of(arguments)
            .skip(1)
            .map(pid ->
                ProcessHandle.of(Long.parseLong(pid))
                    .orElseThrow(() -> new IllegalArgumentException("no process " + pid)))
            .toList();
    List<Round> rounds = new ArrayList<>();
    try (Trial trial = new Trial()) {
      TraceCost cost = new TraceCost(trial, roots, Integer.parseInt(arguments[0]));
      for (int round = 0; round < WARM_UP_ROUNDS + ROUNDS; round++) {
        rounds.add(
            new Round(
                cost.micros(() -> ""),
                cost.micros(() -> newTrace("00")),
                cost.micros(() -> newTrace("01"))));
      }
    }
    rounds.subList(0, WARM_UP_ROUNDS).clear();
    System.out.printf(
        "without a trace %s us an item; not sampled %s times that; all sampled %s times that%n",
        Trial.spread(rounds.stream().mapToDouble(Round::without), "%.1f"),
        Trial.spread(
            rounds.stream().mapToDouble(round -> round.unsampled() / round.without()), "%.2f"),
        Trial.spread(
            rounds.stream().mapToDouble(round -> round.sampled() / round.without()), "%.2f"));
  }

  private static String newTrace(String flags) {
    String id = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong());
    return String.join("-", "00", id + id, id, flags);
  }

  private double micros(Supplier<String> traces) {
    List<ProcessHandle> servers =
        roots.stream().flatMap(root -> Stream.concat(Stream.of(root), root.descendants())).toList();
    List<Duration> before = servers.stream().map(server -> cpu(server, Duration.ZERO)).toList();
    long items = batch * trial.repeat(() -> produceAndComplete(traces.get()), TURN);
    long nanos = 0;
    for (int i = 0; i < servers.size(); i++) {
      nanos += cpu(servers.get(i), before.get(i)).minus(before.get(i)).toNanos();
    }
    return nanos / 1e3 / items;
  }

  private static Duration cpu(ProcessHandle process, Duration ifEnded) {
    return process.info().totalCpuDuration().orElse(ifEnded);
  }

  /// As an SDK does it: the trace is on each item, on the produce and on the complete.
  private void produceAndComplete(String trace) {
    QueueProduceItem item =
        QueueProduceItem.newBuilder()
            .setUtf8(Trial.PAYLOAD)
            .putAllHeaders(trace.isEmpty() ? Map.of() : Map.of(TraceParent.HEADER, trace))
            .build();
    call(
        trace,
        Call.QUEUE_PRODUCE,
        QueueProduceRequest.newBuilder()
            .setQueueName(trial.queue)
            .addAllItems(Collections.nCopies(batch, item))
            .build());
    for (int left = batch; left > 0; ) {
      QueueLeaseRequest lease =
          QueueLeaseRequest.newBuilder()
              .setQueueName(trial.queue)
              .setClientId(Thread.currentThread().getName())
              .setBatchSize(left)
              .build();
      List<String> ids =
          trial.client.lease(lease).getItemsList().stream().map(QueueLeaseItem::getId).toList();
      call(
          trace,
          Call.QUEUE_COMPLETE,
          QueueCompleteRequest.newBuilder()
              .setQueueName(trial.queue)
              .setRequestTimeout("1m")
              .addAllIds(ids)
              .build());
      left -= ids.size();
    }
  }

  private <Q extends Message> void call(String trace, Call<Q, ?> call, Q request) {
    var _ = TraceParent.with(trace, () -> trial.client.call(call, request, Duration.ofMinutes(1)));
  }
}
