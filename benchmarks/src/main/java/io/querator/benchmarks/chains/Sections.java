package io.querator.benchmarks.chains;

import static io.querator.benchmarks.chains.Workloads.BATCH;
import static io.querator.benchmarks.harness.Calls.ITEM;
import static io.querator.benchmarks.harness.Report.format;

import io.querator.benchmarks.harness.Calls;
import io.querator.benchmarks.harness.Measurement;
import io.querator.benchmarks.harness.Report;
import io.querator.benchmarks.harness.Series;
import io.querator.benchmarks.harness.Spread;
import io.querator.benchmarks.sides.LoadException;
import io.querator.client.message.QueueProduceItem;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.function.ToDoubleFunction;

/// The sections of the benchmark. Each figure is compared with a baseline from the same section,
/// and the two alternate.
record Sections(ChainsFlags flags, Calls calls, LiveHeap heap, Report report) {
  private static final Duration POLL_PAUSE = Duration.ofMillis(100);
  private static final Duration STALL = Duration.ofMinutes(1);

  /// A round with batches of one has this many times fewer items.
  private static final int SINGLE_DIVISOR = 30;

  /// A round with large items has this many times fewer items.
  private static final int LARGE_DIVISOR = 10;

  private static final int LARGE_BYTES = 10_000;
  private static final String LONG_RESULT = "r".repeat(100);
  private static final int SCHEDULED_ITEMS = 2_000;

  /// Compares a queue that has many kept items with one that has few, and then lets them expire.
  void kept(KeptItems few, KeptItems many) throws IOException, SQLException, InterruptedException {
    calls.awaitResult(many.queue(), many.id(many.count() - 1), Calls.RESULT);
    addHeap(format("after a restart with %,d kept items", calls.stats(many.queue()).getKept()));
    reads(few, many);
    try (Workers workers = new Workers(calls)) {
      Workloads workloads = new Workloads(calls, workers);
      int items = flags.items;
      Series plain = new Series("plain items", workloads.plain(items), null);
      String name = format("keep and results with %,d kept items", many.count());
      rates(
          plain,
          new Series("keep and results", workloads.keep(few.queue(), items, Calls.RESULT), plain),
          new Series(name, workloads.keep(many.queue(), items, Calls.RESULT), plain));
    }
    addHeap("after these tests");
    int kept = calls.stats(many.queue()).getKept();
    Measurement expiry = () -> kept / secondsToExpire(many.queue());
    watch("the expiry", new Series(format("expiry of %,d kept items", kept), expiry, null));
  }

  /// The listed items are newer than the kept ones, so a scan would have to pass all of those.
  private void reads(KeptItems few, KeptItems many) throws SQLException, InterruptedException {
    Latencies latencies = new Latencies(calls);
    QueueProduceItem scheduled = ITEM.toBuilder().setDelay("12h").build();
    for (String queue : List.of(few.queue(), many.queue())) {
      calls.produce(queue, ITEM, Latencies.PAGE_ITEMS);
      calls.produce(queue, scheduled, SCHEDULED_ITEMS);
    }
    read("queue.wait", latencies::waitFor, few, many);
    read("items.list", latencies::listItems, few, many);
    read("scheduled.list", latencies::listScheduled, few, many);
    for (String queue : List.of(few.queue(), many.queue())) {
      calls.complete(queue, calls.lease(queue, Latencies.PAGE_ITEMS));
    }
  }

  private void read(String call, ToDoubleFunction<KeptItems> millis, KeptItems few, KeptItems many)
      throws SQLException, InterruptedException {
    Series baseline = new Series(call + " with 1 kept item", () -> millis.applyAsDouble(few), null);
    String name = format("%s with %,d kept items", call, many.count());
    report.latencies(
        flags.samples, baseline, new Series(name, () -> millis.applyAsDouble(many), baseline));
  }

  private double secondsToExpire(String queue) throws InterruptedException {
    long start = System.nanoTime();
    long progressAt = start;
    int before = calls.stats(queue).getKept();
    calls.putQueue(queue, "0s");
    while (before > 0) {
      Thread.sleep(POLL_PAUSE); // The node sends no notification when kept items expire.
      int left = calls.stats(queue).getKept();
      progressAt = left < before ? System.nanoTime() : progressAt;
      if (System.nanoTime() - progressAt > STALL.toNanos()) {
        throw new LoadException(left + " kept items do not expire");
      }
      before = left;
    }
    return (System.nanoTime() - start) / 1e9;
  }

  /// Compares results, joins, follow-ups and topics with plain calls.
  void workflows() throws SQLException, InterruptedException {
    try (Workers workers = new Workers(calls)) {
      Workloads load = new Workloads(calls, workers);
      int items = flags.items;
      int singles = items / SINGLE_DIVISOR;
      load.startJoins();
      calls.putQueue("results", "1h");
      Series plain = new Series("plain items", load.plain(items), null);
      Series steps = new Series("two steps by hand", load.stepsByHand(items / 2, BATCH), null);
      Series single = new Series("two steps by hand, batch 1", load.stepsByHand(singles, 1), null);
      Series copies = new Series("producing to three queues", load.copiesByHand(items / 3), null);
      rates(
          plain,
          new Series(
              "keep and results of 100 bytes", load.keep("results", items, LONG_RESULT), plain),
          new Series(joinName(flags.parts), load.join(flags.parts), plain),
          steps,
          new Series("two steps by then", load.followUps(items / 2, BATCH), steps),
          single,
          new Series("two steps by then, batch 1", load.followUps(singles, 1), single),
          copies,
          new Series("a topic with three subscriptions", load.topic(items / 3), copies));
    }

    Latencies latencies = new Latencies(calls);
    latencies.createQueues();
    Series lease = new Series("produce to lease", latencies::produceToLease, null);
    report.latencies(
        flags.samples,
        lease,
        new Series("complete to lease of the follow-up", latencies::completeToFollowUp, lease),
        new Series("complete to response of queue.wait", latencies::completeToWait, lease));
  }

  /// Compares results with plain calls for large items, whose payloads dominate the cost.
  void large() throws SQLException, InterruptedException {
    try (Workers workers = new Workers(calls)) {
      QueueProduceItem item = ITEM.toBuilder().setUtf8("x".repeat(LARGE_BYTES)).build();
      Workloads load = new Workloads(calls, workers, item);
      int items = flags.items / LARGE_DIVISOR;
      calls.putQueue("results", "1h");
      Series plain = new Series("plain items of 10 kB", load.plain(items), null);
      rates(
          plain,
          new Series("keep and results, 10 kB", load.keep("results", items, LONG_RESULT), plain));
    }
  }

  /// Each SDK's benchmark starts its own Redis, and compares the SDK with that language's library.
  void comparePeers(Path sdks, URI node) throws IOException, InterruptedException {
    if (flags.peerRounds == 0) {
      return;
    }
    for (String script : List.of("typescript/bench/run", "python/benchmark/run")) {
      String path = sdks.resolve(script).toString();
      ProcessBuilder join =
          new ProcessBuilder(
              path, "join", "--rounds=" + flags.peerRounds, "--parts=" + flags.parts);
      report.addOutput(join, node, "--peer-rounds 0");
    }
  }

  /// Compares a join of many splits with a join of one.
  void nested() throws IOException, SQLException, InterruptedException {
    try (Workers workers = new Workers(calls)) {
      Workloads load = new Workloads(calls, workers);
      load.startJoins();
      Series single = new Series(joinName(flags.parts), load.join(flags.parts), null);
      rates(single);
      addHeap("before the nested join");
      Measurement nested = load.nestedJoin(flags.splits, flags.parts);
      String name = joinName(flags.splits * flags.parts);
      watch("the nested join", new Series(name, nested, single));
    }
  }

  private static String joinName(int parts) {
    return format("a join of %,d parts", parts);
  }

  /// Measures once, and reports the heap.
  private void watch(String what, Series watched)
      throws IOException, SQLException, InterruptedException {
    report.progress("measuring " + what);
    Spread heaps = heap.during(watched);
    report.add(watched.fact("%,.0f", "items/s"));
    report.add("heap during %s: %s MiB".formatted(what, heaps.text("%,.1f")));
    addHeap("after " + what);
  }

  private void rates(Series... all) throws SQLException, InterruptedException {
    report.progress("warming up");
    Series.warmUp(flags.warmUp, all);
    report.rates(flags.rounds, all);
  }

  private void addHeap(String when) throws IOException, InterruptedException {
    report.add(heap.fact(when));
  }
}
