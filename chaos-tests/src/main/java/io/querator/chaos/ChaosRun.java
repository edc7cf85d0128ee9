package io.querator.chaos;

import io.querator.chaos.cluster.Cluster;
import io.querator.chaos.cluster.Replicas;
import io.querator.chaos.diagnosis.Examiner;
import io.querator.chaos.diagnosis.Outages;
import io.querator.chaos.fault.FaultKind;
import io.querator.chaos.fault.Injector;
import io.querator.chaos.fault.LastingFaults;
import io.querator.chaos.fault.Mistakes;
import io.querator.chaos.fault.Plan;
import io.querator.chaos.history.Entry;
import io.querator.chaos.history.History;
import io.querator.chaos.job.CancelWorkload;
import io.querator.chaos.job.SagaWorkload;
import io.querator.chaos.network.Host;
import io.querator.chaos.network.Namespace;
import io.querator.chaos.operator.OperatorWorkload;
import io.querator.chaos.outbox.OrderWorkload;
import io.querator.chaos.process.LocalProcesses;
import io.querator.chaos.process.Processes;
import io.querator.chaos.push.WebhookWorkload;
import io.querator.chaos.report.Report;
import io.querator.chaos.sqs.SqsWorkload;
import io.querator.chaos.workflow.WorkflowWorkload;
import io.querator.chaos.workload.SingleAttemptWorkload;
import io.querator.chaos.workload.Tasks;
import io.querator.chaos.workload.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/// One run, from an empty directory to its report.
public final class ChaosRun {
  private static final Duration WATCH_INTERVAL = Duration.ofMillis(200);
  private static final Duration WARM_UP = Duration.ofSeconds(3);

  /// Long enough for each partition to store a new low-water mark, which could hide items that the
  /// promoted standby holds.
  private static final Duration AFTER_LAG = Duration.ofSeconds(12);

  private final Options options;
  private final Processes processes;
  private final Consumer<String> progress;
  private final Path historyFile;
  private final Outages outages = new Outages();

  /// What a caller does with the cluster after the faults and all clients have ended.
  @FunctionalInterface
  public interface Epilogue {
    void run(Cluster cluster) throws IOException, InterruptedException;
  }

  private ChaosRun(Options options, Processes processes, Consumer<String> progress)
      throws IOException {
    this.options = options;
    this.processes = processes;
    this.progress = progress;
    historyFile = Files.createDirectories(options.report()).resolve("history.jsonl");
  }

  /// Runs a cluster under faults, and checks its history.
  ///
  /// @param progress gets a line for whatever happens
  /// @throws IllegalStateException if a client fails, or nodes do not come back
  public static Report of(Options options, Consumer<String> progress)
      throws IOException, InterruptedException {
    Path directory = Files.createTempDirectory("querator-chaos-");
    return of(options, new LocalProcesses(directory), progress, _ -> {});
  }

  /// Like [#of(Options, Consumer)], with other processes, which the run closes.
  public static Report of(
      Options options, Processes processes, Consumer<String> progress, Epilogue epilogue)
      throws IOException, InterruptedException {
    ChaosRun run = new ChaosRun(options, processes, progress);
    run.record(epilogue);
    progress.accept("judging");
    return Report.of(run.historyFile);
  }

  private void record(Epilogue epilogue) throws IOException, InterruptedException {
    progress.accept(
        "starting %d nodes on %s, seed %d"
            .formatted(options.nodes(), options.storages(), options.seed()));
    try (Cluster cluster =
            new Cluster(
                options.jars(),
                processes,
                options.report().resolve("nodes"),
                options.storage(),
                options.second(),
                options.nodes(),
                options.features(processes.areReal()),
                options.namespaces() ? Namespace::new : () -> Host.SHARED);
        History history = new History(historyFile, outages::take)) {
      work(cluster, history);
      epilogue.run(cluster);
    }
  }

  private void work(Cluster cluster, History history) throws IOException, InterruptedException {
    if (cluster.database() instanceof Replicas replicas) {
      progress.accept("the database is " + replicas.version());
    }
    Instant startedAt = Instant.now();
    long startNanos = System.nanoTime();
    LongSupplier clock = () -> System.nanoTime() - startNanos;
    history.add(
        new Entry.Setup(
            options.seed(),
            options.nodes(),
            options.storages(),
            startedAt.toEpochMilli(),
            options.faults().stream().map(FaultKind::text).collect(Collectors.joining(","))));
    try (Workload workload =
            new Workload(
                cluster.balancer().uri(),
                options.mix(),
                options.seed(),
                history,
                clock,
                startedAt);
        OrderWorkload orders =
            options.orders() == 0
                ? null
                : new OrderWorkload(
                    options.storage(),
                    options.route(),
                    cluster,
                    options.jars().later(),
                    history,
                    clock);
        SqsWorkload sqs =
            options.sqs() ? new SqsWorkload(cluster.balancer().uri(), history, clock) : null;
        WebhookWorkload webhooks =
            options.webhooks() == 0
                ? null
                : new WebhookWorkload(cluster.balancer().uri(), history, clock);
        WorkflowWorkload workflows =
            options.workflows() == 0
                ? null
                : new WorkflowWorkload(
                    cluster.balancer().uri(),
                    processes,
                    options.report().resolve("workers"),
                    history,
                    startNanos);
        CancelWorkload jobs =
            options.jobs() == 0
                ? null
                : new CancelWorkload(cluster.balancer().uri(), history, startNanos);
        SagaWorkload sagas =
            options.sagas() == 0
                ? null
                : new SagaWorkload(
                    cluster.balancer().uri(),
                    processes,
                    options.report().resolve("workers"),
                    history,
                    startNanos);
        OperatorWorkload operator =
            options.deletions() == 0
                ? null
                : new OperatorWorkload(cluster, options.seed(), history, clock);
        SingleAttemptWorkload singles =
            options.singleAttempts() == 0
                ? null
                : new SingleAttemptWorkload(
                    cluster.clientUris(), options.mix(), history, clock, startedAt);
        Tasks examining = new Tasks();
        Tasks counting = new Tasks()) {
      workload.prepare();
      Examiner examiner = new Examiner(cluster, options.jars().later(), history, clock);
      Mistakes mistakes = new Mistakes(cluster, examiner, history, clock, progress);
      if (options.hasMistakes()) {
        mistakes.prepare();
      }
      if (sqs != null) {
        sqs.start(options.seed(), options.loadPercent());
      }
      if (webhooks != null) {
        webhooks.start(options.webhooks(), options.time(), options.seed());
      }
      if (orders != null) {
        orders.start(options.orders(), options.time(), options.seed());
      }
      if (workflows != null) {
        workflows.start(options.workflows(), options.time(), options.seed());
      }
      if (sagas != null) {
        sagas.start(options.sagas(), options.time(), options.seed());
      }
      if (jobs != null) {
        jobs.start(options.jobs(), options.time(), options.seed());
      }
      if (operator != null) {
        operator.start(options.deletions(), options.time());
      }
      if (singles != null) {
        singles.start(options.singleAttempts(), options.time(), options.seed());
      }
      workload.start();
      CountDownLatch end = new CountDownLatch(1);
      Watcher watcher = new Watcher(cluster, history, clock);
      FutureTask<Boolean> watching = new FutureTask<>(() -> watch(watcher, workload, end), true);
      Thread.ofVirtual().name("watch").start(watching);
      CountDownLatch drained = new CountDownLatch(1);
      if (processes.areReal()) {
        counting.start(() -> new Compactions(cluster, history, clock).watch(drained));
        counting.start(() -> new LoadMeter(history, clock).watch(drained));
        examining.start(() -> examiner.watch(outages, end));
      }
      try {
        boolean _ = end.await(WARM_UP.toMillis(), TimeUnit.MILLISECONDS);
        long faultsNanos = System.nanoTime();
        Plan plan = Plan.of(options.seed(), options.faults(), options.time().toMillis());
        LastingFaults lasting = new LastingFaults(cluster, examiner, history, clock, progress);
        new Injector(cluster, mistakes, lasting, history, clock, progress).run(plan, end);
        long rest = options.time().toNanos() - (System.nanoTime() - faultsNanos);
        if (options.faults().contains(FaultKind.PROMOTE_LAGGING)) {
          rest = Math.max(rest, AFTER_LAG.toNanos());
        }
        boolean _ = end.await(rest, TimeUnit.NANOSECONDS);
      } finally {
        end.countDown();
      }
      await(watching);
      examining.finish();
      if (jobs != null) {
        jobs.beginDrain();
      }
      if (sqs != null) {
        progress.accept("waiting for the last SQS messages");
        sqs.finish();
      }
      progress.accept("waiting for the last leases");
      workload.finish();
      if (singles != null) {
        singles.finish();
      }
      if (orders != null) {
        progress.accept("waiting for the last orders");
        orders.finish();
      }
      if (webhooks != null) {
        progress.accept("waiting for the last webhooks");
        webhooks.finish();
      }
      if (workflows != null) {
        progress.accept("waiting for the last workflows");
        workflows.finish();
      }
      if (sagas != null) {
        progress.accept("waiting for the last sagas");
        sagas.finish();
      }
      if (jobs != null) {
        progress.accept("waiting for the last jobs");
        jobs.finish();
      }
      if (operator != null) {
        progress.accept("waiting for the last deletions");
        operator.finish();
      }
      if (examiner.hasExaminedAnOutage()) {
        examiner.examineRepair();
      }
      drained.countDown();
      counting.finish();
      watcher.recordLosses();
      watcher.recordLastFailovers();
    }
  }

  private static void await(Future<?> watching) throws InterruptedException {
    try {
      watching.get();
    } catch (ExecutionException e) {
      throw new IllegalStateException("nobody watched the nodes any more", e.getCause());
    }
  }

  /// Records what the nodes tell, and ends the run if a client fails.
  private void watch(Watcher watcher, Workload workload, CountDownLatch end) {
    try {
      while (!end.await(WATCH_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
        watcher.askNext();
        if (workload.hasFailed()) {
          progress.accept("a client has failed");
          end.countDown();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
