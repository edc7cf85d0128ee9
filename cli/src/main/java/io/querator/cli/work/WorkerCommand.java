package io.querator.cli.work;

import static java.util.Objects.requireNonNullElse;

import io.querator.cli.connection.NodeCommand;
import io.querator.cli.shell.CommandFailure;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Shell;
import io.querator.cli.spawn.Spawner;
import io.querator.cli.text.DurationArgument;
import io.querator.cli.text.NumberArgument;
import io.querator.client.Call;
import io.querator.client.GoDuration;
import io.querator.client.Limits;
import io.querator.client.QueratorException;
import io.querator.client.message.QueueStatsRequest;
import io.querator.client.work.Codec;
import io.querator.client.work.GiveBack;
import io.querator.client.work.Item;
import io.querator.client.work.Reject;
import io.querator.client.work.RetryLater;
import io.querator.client.work.Summary;
import io.querator.client.work.Worker;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Runs a [Job] for each item of a queue.
abstract class WorkerCommand extends NodeCommand {
  private static final Duration LOOK = Duration.ofMillis(200);
  private static final Duration LOOK_TIMEOUT = Duration.ofSeconds(2);

  @Parameters(index = "0", paramLabel = "QUEUE")
  private String queue = "";

  @Option(
      names = {"-j", "--jobs"},
      paramLabel = "N",
      description = "how many items to process at a time; default: 1")
  private int jobs = 1;

  @Option(
      names = {"-e", "--until-empty"},
      description = "exit when no item is waiting, leased or scheduled; needs queue.stats")
  private boolean untilEmpty;

  @Option(
      names = {"-n", "--max-items"},
      paramLabel = "N",
      description = "exit after this many attempts")
  private @Nullable Integer maxItems;

  @Option(
      names = "--max-runtime",
      paramLabel = "TIME",
      description = "stop a job after this time and retry its item; default: no limit")
  private @Nullable Duration maxRuntime;

  @Option(
      names = "--retry-after",
      paramLabel = "TIME",
      description = "the delay when a job asks to be retried later; default: 30s")
  private Duration retryAfter = Duration.ofSeconds(30);

  @Option(
      names = "--grace",
      paramLabel = "TIME",
      description =
          "how long jobs may continue after SIGTERM before their items are released; "
              + "default: 25s")
  private Duration grace = Duration.ofSeconds(25);

  @Option(
      names = "--prefetch",
      paramLabel = "N",
      description =
          "how many items to prefetch while over 100 jobs finish per second; default: automatic")
  private @Nullable Integer prefetch;

  @Option(
      names = "--name",
      paramLabel = "TEXT",
      description = "the name of this worker in explain and the dashboard")
  private @Nullable String name;

  @Option(
      names = {"-v", "--verbose"},
      description = "print a line for every item, not only for failures")
  private boolean verbose;

  /// Completes with a failure that makes further work pointless.
  private final CompletableFuture<CommandFailure> broken = new CompletableFuture<>();

  WorkerCommand(Shell shell) {
    super(shell);
  }

  /// @param stopped completes when the process is asked to stop
  abstract Job job(Future<Void> stopped);

  @Override
  protected final boolean waitsForNodes() {
    return true;
  }

  @Override
  public final Integer call() throws InterruptedException {
    CompletableFuture<Void> stopped = shell.signals().get();
    WorkLog log = new WorkLog(output(), verbose);
    try (Job job = job(stopped)) {
      shell.divertLog().accept(output()::note);
      Retries retries = new Retries(client(), stopped);
      Worker worker =
          builder()
              .handle(
                  Codec.bytes(),
                  item -> obey(job.run(item, text -> log.printed(item, text)), item, retries))
              .onSettled((item, ending) -> {
                try {
                  log.settled(item, ending);
                } catch (CommandFailure e) {
                  broken.complete(e);
                }
              })
              .build();
      output().note("working on " + queue + ", " + jobs + " at a time");
      log.end(run(worker.start(), stopped));
    }
    if (broken.isDone()) {
      throw broken.resultNow();
    }
    return stopped.isDone() || log.allCompleted() ? ExitStatus.OK : ExitStatus.PARTLY;
  }

  private Worker.Builder builder() {
    DurationArgument.within("--retry-after", retryAfter, Duration.ZERO, Limits.DELAY_MAX);
    Worker.Builder builder =
        Worker.builder(client(), queue)
            .failWithoutQueue()
            .logLastFailures(false)
            .cancelTimeout(Spawner.KILL_AFTER.plusSeconds(2))
            .concurrency(NumberArgument.within("--jobs", jobs, 1, Limits.LEASE_ITEMS_MAX))
            .grace(DurationArgument.within("--grace", grace, Duration.ZERO, Limits.DELAY_MAX));
    if (maxItems != null) {
      builder.maxItems(NumberArgument.within("--max-items", maxItems, 1, Integer.MAX_VALUE));
    }
    if (maxRuntime != null) {
      builder.maxRuntime(
          DurationArgument.within(
              "--max-runtime", maxRuntime, Duration.ofMillis(1), Limits.DELAY_MAX));
    }
    if (name != null && !name.isBlank()) {
      builder.clientId(name);
    }
    if (untilEmpty) {
      // Without queue.stats, the worker could not tell an empty queue from one whose items wait.
      client().stats(statsRequest());
    }
    if (prefetch != null) {
      builder.prefetch(NumberArgument.within("--prefetch", prefetch, 0, Limits.LEASE_ITEMS_MAX));
    }
    return builder;
  }

  private Summary run(Worker worker, CompletableFuture<Void> stopped) throws InterruptedException {
    broken.thenRun(worker::stop);
    stopped.thenRun(() -> {
      output().note("stopping; jobs have " + GoDuration.format(grace) + " to finish");
      worker.stop();
    });
    while (untilEmpty && worker.isRunning() && !Shell.endsWithin(stopped, LOOK)) {
      if (isKnownEmpty()) {
        worker.stop();
        break;
      }
    }
    return worker.await();
  }

  private void obey(Verdict verdict, Item<?> item, Retries retries) throws InterruptedException {
    switch (verdict) {
      case Verdict.Done _ -> {}
      case Verdict.Failed(var error) -> throw retries.after(item, error);
      case Verdict.Later(var error, var delay) ->
          throw new RetryLater(requireNonNullElse(delay, retryAfter), error);
      case Verdict.Dead(var error) -> throw new Reject(error);
      case Verdict.Untried _ -> throw new GiveBack();
      case Verdict.Broken(var status, var problem) -> {
        broken.complete(new CommandFailure(status, problem));
        throw new GiveBack();
      }
    }
  }

  private boolean isKnownEmpty() {
    try {
      return client()
          .call(Call.QUEUE_STATS, statsRequest(), LOOK_TIMEOUT)
          .getLogicalQueues(0)
          .getPartitionsList()
          .stream()
          .allMatch(partition ->
              partition.getFailures() == 0
                  && partition.getTotal() == 0
                  && partition.getScheduled() == 0
                  && partition.getOutgoing() == 0);
    } catch (QueratorException e) {
      output().note("cannot count the items; trying again: " + e.getMessage());
      return false;
    }
  }

  private QueueStatsRequest statsRequest() {
    return QueueStatsRequest.newBuilder().setQueueName(queue).build();
  }
}
