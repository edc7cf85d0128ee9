package io.querator.sdk;

import static io.querator.sdk.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.chaos.cluster.Cluster;
import io.querator.chaos.cluster.Jars;
import io.querator.chaos.cluster.Storage;
import io.querator.chaos.network.Host;
import io.querator.chaos.process.LocalProcesses;
import io.querator.sdk.SqsGuide.Recipe;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the Celery and Spring applications of the SQS guide on three nodes with API keys, behind a
/// load balancer, and kills the node that owns each application's queue. The clients keep their
/// default retry settings.
@Tag("long")
final class SqsFailoverIT {
  private static final String TASKS = "celery";
  private static final String PAYMENTS = "payments.fifo";
  private static final int ACCOUNTS = 5;

  /// How many more tasks and payments must be done before each next step.
  private static final int PROGRESS = 50;

  /// Without a bound, each step would take longer than the one before on a slow machine.
  private static final int BACKLOG_MAX = 50;

  private static final Duration BETWEEN_SENDS = Duration.ofMillis(50);

  /// A message comes back after this time if its receive was committed, but the response was lost.
  private static final Duration VISIBILITY_TIMEOUT = Duration.ofSeconds(10);

  @TempDir private Path directory;
  @AutoClose private Cluster cluster;
  @AutoClose private SqsQueues queues;
  @AutoClose private Terminal celeryWorker;
  @AutoClose private Terminal celerySender;
  @AutoClose private Terminal spring;
  private int sent;

  @BeforeEach
  void start() throws Exception {
    Toolchain.PYTHON.assumePresent();
    cluster = startCluster(directory.resolve("cluster"));
    URI balancer = cluster.balancer().uri();
    await().until(() -> cluster.balancer().ready() == Nodes.NAMES.size());
    queues = new SqsQueues(balancer);
    SqsGuide guide =
        new SqsGuide(
            "failover",
            directory,
            balancer,
            SqsGuide.createCredentials("failover", directory, balancer));
    guide.install(Recipe.of("Celery").setup() + "\n" + Recipe.of("Spring Cloud AWS").setup());
    celeryWorker =
        guide.start("worker", "cd examples/sqs/celery\ncelery -A tasks worker --concurrency 2");
    celerySender = guide.start("sender", "python examples/sqs/celery/send.py");
    spring = guide.start("spring", "java -jar examples/sqs/spring/target/bank.jar");
  }

  private static Cluster startCluster(Path directory) throws IOException, InterruptedException {
    for (String name : Nodes.NAMES) {
      // With the default lease, a busy machine would cause further failovers.
      Files.writeString(
          Files.createDirectories(directory.resolve(name)).resolve("querator.yaml"),
          "{access: {admin-key: '%s'}, cluster: {lease: 3s}}".formatted(SqsGuide.ADMIN_KEY));
    }
    return new Cluster(
        new Jars(Nodes.JAR, Nodes.JAR),
        new LocalProcesses(directory),
        Nodes.logs().resolve("sqs-nodes"),
        Storage.Own.POSTGRES,
        null,
        Nodes.NAMES.size(),
        Set.of(),
        () -> Host.SHARED);
  }

  @Test
  void celeryAndSpringLoseNothingWhileANodeIsKilled() throws Exception {
    send();
    awaitAllDone();
    queues.setVisibilityTimeout(TASKS, VISIBILITY_TIMEOUT);
    queues.setVisibilityTimeout(PAYMENTS, VISIBILITY_TIMEOUT);

    for (String queue : List.of(TASKS, PAYMENTS)) {
      sendUntilBothProgress();
      String owner = queues.owner(queue);
      cluster.kill(owner);
      sendUntilBothProgress();
      assertThat(queues.owner(queue)).isNotEqualTo(owner);
      cluster.start(owner);
    }

    // The sender exits with status 0 only if no send has failed.
    celerySender.finish();
    awaitAllDone();
    await().until(() -> queues.isEmpty(TASKS) && queues.isEmpty(PAYMENTS));
    for (int account = 0; account < ACCOUNTS; account++) {
      assertThat(
              numbers(spring.output(), "booked account-" + account + " (\\d+)\n").stream()
                  .distinct())
          .isSorted();
    }
    System.out.printf(
        "sent %d tasks and as many payments; ran %d tasks and booked %d payments%n",
        sent, tasks(celeryWorker.output()).size(), payments(spring.output()).size());
  }

  /// Gives each application the next number to send.
  private void send() throws IOException {
    celerySender.type(sent + "@example.com");
    spring.type("account-%d %d".formatted(sent % ACCOUNTS, sent));
    sent++;
  }

  /// Keeps sending until both applications have done work that was sent after this call began.
  private void sendUntilBothProgress() {
    int goal = sent + PROGRESS;
    await()
        .atMost(Patience.LIMIT.multipliedBy(3))
        .pollInterval(BETWEEN_SENDS)
        .until(() -> {
          List<Integer> tasks = tasks(celeryWorker.output());
          List<Integer> payments = payments(spring.output());
          if (sent - Math.min(tasks.size(), payments.size()) < BACKLOG_MAX) {
            send();
          }
          return tasks.contains(goal) && payments.contains(goal);
        });
  }

  private void awaitAllDone() throws IOException {
    List<Integer> all = IntStream.range(0, sent).boxed().toList();
    celeryWorker.awaitOutput(output -> assertThat(tasks(output)).hasSameElementsAs(all));
    spring.awaitOutput(output -> assertThat(payments(output)).hasSameElementsAs(all));
  }

  private static List<Integer> tasks(String output) {
    return numbers(output, "welcomed (\\d+)@");
  }

  private static List<Integer> payments(String output) {
    return numbers(output, "booked \\S+ (\\d+)\n");
  }

  private static List<Integer> numbers(String output, String pattern) {
    return Pattern.compile(pattern)
        .matcher(output)
        .results()
        .map(match -> Integer.valueOf(match.group(1)))
        .toList();
  }
}
