package io.querator.node.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import io.querator.client.QueratorClient;
import io.querator.client.push.WebhookSecret;
import io.querator.client.task.Job;
import io.querator.node.command.User.Ended;
import io.querator.node.command.User.Running;
import io.querator.node.contract.SharedServer;
import io.querator.node.contract.TestReceiver;
import io.querator.node.contract.TestServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// `work` and `forward`, with real programs and a real web server.
@ExtendWith(SharedServer.class)
final class WorkIT {
  private final String queue = TestServer.freshName();
  private final String work = "work " + queue + " -o json ";
  private final Path folder;
  private final User user;

  WorkIT(TestServer server, @TempDir Path folder) {
    this.folder = folder;
    user = User.of(server.uri(), folder);
    user.ok("queues create", queue);
  }

  private void awaitDead(String error) {
    await()
        .atMost(User.PATIENCE)
        .untilAsserted(
            () -> assertThat(user.items(queue + "-dead", "error")).containsExactly(error));
    // it leaves its queue only after it has arrived
    await().atMost(User.PATIENCE).until(() -> !user.items(queue, "error").contains(error));
  }

  @Test
  void givesTheProgramItsItemAsData() {
    user.ok("produce --kind $(id) -H x-tenant=acme", queue, "`id`");

    Ended ended =
        user.ok(
            work + "-e -- sh -c",
            "echo \"$(cat) $QUERATOR_ITEM_KIND $QUERATOR_HEADER_X_TENANT $QUERATOR_ITEM_ATTEMPTS\"");

    assertThat(ended.each("output")).containsExactly("`id` $(id) acme 1\n");
    assertThat(user.items(queue, "id")).isEmpty();
  }

  @Test
  void noOutputOfAProgramStopsTheWorkerOrHarmsAnotherItem() {
    long seed = Long.getLong("seed", 1);
    Random random = new Random(seed);
    String next = TestServer.freshName();
    String followUp =
        "{\"then\":[{\"queue_name\":\"" + next + "\",\"utf8\":\"a\",\"tenant\":\"%s\"}]}";
    List<String> answers = new ArrayList<>(Collections.nCopies(10, followUp.formatted("acme")));
    for (String form :
        List.of("%s", "{\"result\":\"%s\"}", "{\"split\":[],\"memo\":\"%s\"}", followUp)) {
      for (String invalid : List.of("\\ud83d", "\\u0000", "x".repeat(70_000))) {
        answers.add(form.formatted("é".repeat(random.nextInt(200)) + invalid));
      }
    }
    Collections.shuffle(answers, random);
    user.ok("queues create", next);
    user.ok("queues edit --max-attempts 1", queue);
    user.pipe(String.join("\n", answers).getBytes(UTF_8), "produce", queue).with(0);

    user.run(
            work + "-j 8 -n 22 --answer -- sh -c",
            "a=$(cat); printf 'progress: %.300s\\n' \"$a\" >&2; printf %s \"$a\"")
        .with(3);

    await("-Dseed=" + seed)
        .atMost(User.PATIENCE)
        .untilAsserted(() -> {
          assertThat(user.items(next, "tenant")).hasSize(10).containsOnly("acme");
          assertThat(user.items(queue + "-dead", "error"))
              .hasSize(12)
              .anyMatch(error -> error.contains("result can have at most 65536 bytes"));
        });
  }

  @Test
  void failsAnAttemptWhoseValuesWouldArriveChanged() {
    user.ok("produce", queue, "x", "--reference", "r".repeat(20_000));
    user.ok("produce", queue, "x");

    Ended ended = user.run(work + "-n 2 --result -- printf", "Zo\\353").with(3);

    assertThat(ended.each("error"))
        .anyMatch(error -> error.startsWith("QUERATOR_ITEM_REFERENCE cannot be set"))
        .anyMatch(error -> error.startsWith("the program's output is not UTF-8"));
  }

  @Test
  void runsEachOfManyQuickJobsOnce() {
    List<String> numbers = IntStream.range(0, 500).mapToObj(Integer::toString).toList();
    user.pipe(String.join("\n", numbers).getBytes(UTF_8), "produce", queue).with(0);

    assertThat(user.ok(work + "-j 8 -e -- cat").each("output"))
        .containsExactlyInAnyOrderElementsOf(numbers);
  }

  @Test
  void letsTheExitStatusDecide() {
    user.ok("produce", queue, 0, 65, 75);

    Ended ended =
        user.run(work + "-n 3 --retry-after 1h -- sh -c", "echo why >&2; exit $(cat)").with(3);

    assertThat(ended.each("result")).containsExactlyInAnyOrder("completed", "rejected", "retried");
    awaitDead("exit status 65: why");
    assertThat(user.ok("items --state scheduled -o json", queue).each("error"))
        .containsExactly("exit status 75: why");
  }

  @Test
  void masksAPasswordInAProgramsError() {
    user.ok("produce", queue, "postgres://app:hunter2@db/shop");

    Ended ended = user.run(work + "-n 1 -- sh -c", "cat >&2; exit 65").with(3);

    assertThat(ended.out()).doesNotContain("hunter2");
    awaitDead("exit status 65: postgres://***@db/shop");
  }

  @Test
  void rejectsAJobWhosePartHasDied() {
    String parts = TestServer.freshName();
    user.ok("queues create", parts);
    user.ok("produce", queue, "film");
    user.ok(work + "-n 1 --split " + parts + " -- echo -e", "0\\n65");
    user.run("work " + parts + " -n 2 -- sh -c", "exit $(cat)").with(3);

    Ended ended = user.run(work + "-n 1 --split " + parts + " -- echo published").with(3);

    assertThat(ended.each("result")).containsExactly("rejected");
    assertThat(ended.each("output")).containsExactly("");
    assertThat(ended.each("error")).singleElement().asString().startsWith("1 of 2 parts failed");
  }

  @Test
  void rejectsAJobWhosePartsHaveTimedOutUnlessAFlagAllowsThat() {
    String parts = TestServer.freshName();
    user.ok("queues create", parts);
    String answer = "{\"split\":[{\"queue_name\":\"%s\",\"utf8\":\"x\"}],\"timeout\":\"1s\"}";
    String program =
        "[ $QUERATOR_ITEM_STEP = 0 ] && cat || echo \"{\\\"result\\\": $QUERATOR_ITEM_PARTS_OK}\"";
    user.ok("queues edit --keep 1h", queue);

    user.ok("produce", queue, answer.formatted(parts));
    assertThat(user.run(work + "-n 2 --answer -- sh -c", program).with(3).each("result"))
        .endsWith("rejected");

    String id = user.ok("produce --ids", queue, answer.formatted(parts)).out().strip();
    user.ok(work + "-n 2 --answer --allow-failed-parts -- sh -c", program);
    assertThat(user.ok("wait", queue, id).out()).isEqualTo("false\n");
  }

  @Test
  void backsOffWhereTheQueueDoesNotAndWaitsForTheRetry() {
    user.ok("queues edit --retry-delay 0s", queue);
    user.ok("produce", queue, "a");
    long begun = System.nanoTime();

    Ended ended = user.ok(work + "-e -- sh -c", "[ $QUERATOR_ITEM_ATTEMPTS = 2 ]");

    assertThat(ended.each("result")).containsExactly("retried", "completed");
    assertThat(Duration.ofNanos(System.nanoTime() - begun)).isGreaterThan(Duration.ofMillis(500));
  }

  @Test
  void keepsTheEndOfALongErrorOfAProgramThatReadsNothing() {
    user.pipe(new byte[1_000_000], "produce --whole", queue).with(0);

    user.run(work + "-n 1 -- sh -c", "seq 30000; seq 30000 >&2; printf 'the\\0 end' >&2; exit 75")
        .with(3);

    assertThat(user.items(queue, "error"))
        .singleElement()
        .asString()
        .startsWith("exit status 75")
        .endsWith("30000\nthe end");
  }

  @Test
  void extendsTheLeaseAndLetsTheJobFinishWhenItStops() throws IOException {
    user.ok("queues edit --lease-timeout 9s", queue);
    user.ok("produce", queue, "first", "second");
    Path finish = folder.resolve("finish");
    try (Running worker =
        user.start(
            work + "-- sh -c", "echo begun >&2; until [ -e \"$0\" ]; do sleep 0.1; done", finish)) {
      worker.awaitOutput("begun");
      List<String> deadline = user.items(queue, "lease_deadline");

      CompletableFuture<Ended> stopped =
          CompletableFuture.supplyAsync(worker::stop, Thread.ofPlatform()::start);
      worker.awaitOutput("stopping");
      await()
          .atMost(User.PATIENCE)
          .until(() -> !user.items(queue, "lease_deadline").equals(deadline));
      Files.createFile(finish);

      assertThat(stopped.join().with(0).each("result")).containsExactly("completed");
      assertThat(user.items(queue, "utf8")).containsExactly("second");
    }
  }

  @Test
  void killsADeafProgramWithItsChildrenAndReleasesTheItem() throws IOException {
    user.ok("produce", queue, "a");
    Path pid = folder.resolve("pid");
    try (Running worker =
        user.start(
            work + "--grace 0s -- sh -c",
            "trap '' TERM; sleep 300 & echo $! >\"$0\"; echo begun >&2; wait",
            pid)) {
      worker.awaitOutput("begun");
      ProcessHandle child =
          ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).orElseThrow();

      assertThat(worker.stop().with(0).each("result")).containsExactly("released");

      await().atMost(User.PATIENCE).until(() -> child.info().command().isEmpty());
      assertThat(user.ok("items -o json", queue).each("attempts")).containsExactly("0");
    }
  }

  @Test
  void stopsTheProgramOfACancelledJob(TestServer server) throws Exception {
    user.ok("queues edit --lease-timeout 1h", queue);
    user.ok("produce", queue, "a");
    String id = user.items(queue, "id").getFirst();
    Path pid = folder.resolve("pid");
    FutureTask<Ended> worker =
        new FutureTask<>(
            () -> user.ok(work + "-n 1 -- sh -c", "echo $$ > \"$0\"; exec sleep 300", pid));
    Thread.startVirtualThread(worker);
    await().atMost(User.PATIENCE).until(() -> pid.toFile().length() > 0);

    try (QueratorClient client = QueratorClient.to(server.uri())) {
      Job.withId(client, queue, id, Void.class).cancel("not needed");
    }

    assertThat(worker.get().each("result")).containsExactly("cancelled");
    assertThat(worker.get().each("error")).containsExactly("not needed");
    long program = Long.parseLong(Files.readString(pid).strip());
    await().atMost(User.PATIENCE).until(() -> ProcessHandle.of(program).isEmpty());
    assertThat(user.ok("items -o json", queue).each("id")).isEmpty();
  }

  @Test
  void retriesWhatRunsTooLong() {
    user.ok("produce", queue, "a");

    assertThat(user.run(work + "-n 1 --max-runtime 100ms -- sleep 300").with(3).each("result"))
        .containsExactly("retried");
  }

  @Test
  void spendsNoAttemptOnAScriptThatCannotStart() throws IOException {
    user.ok("produce", queue, "a");
    Path script = Files.writeString(folder.resolve("job.sh"), "#!/bin/sh\r\ntrue\r\n");
    assertThat(script.toFile().setExecutable(true)).isTrue();

    assertThat(user.run(work + "--", script).with(1).err()).contains("CRLF");

    assertThat(user.ok("items -o json", queue).each("attempts")).containsExactly("0");
  }

  @Test
  void letsTheStatusOfAServerDecide() throws IOException {
    user.ok(
        "produce --tenant acme -H authorization=forged --kind", "ü\r\nx: y", queue, 200, 422, 429);
    List<Headers> seen = new CopyOnWriteArrayList<>();
    HttpServer hook =
        HttpServer.create(
            new InetSocketAddress("127.0.0.1", 0),
            0,
            "/",
            exchange -> {
              try (exchange) {
                seen.add(exchange.getRequestHeaders());
                exchange.getResponseHeaders().add("Retry-After", "7200");
                exchange.sendResponseHeaders(
                    Integer.parseInt(new String(exchange.getRequestBody().readAllBytes(), UTF_8)),
                    0);
                exchange.getResponseBody().write("why".getBytes(UTF_8));
              }
            });
    hook.start();

    try {
      user.run(
              "forward -n 3 -H Authorization=mine --to",
              "127.0.0.1:" + hook.getAddress().getPort() + "/hook",
              queue)
          .with(3);
    } finally {
      hook.stop(0);
    }

    awaitDead("HTTP 422: why");
    assertThat(user.items(queue, "utf8")).containsExactly("429");
    assertThat(Instant.parse(user.items(queue, "enqueue_at").getFirst()))
        .isAfter(Instant.now().plusSeconds(3600));
    assertThat(seen.getFirst().get("Authorization")).containsExactly("mine");
    assertThat(seen.getFirst().get("Querator-Item-Kind")).containsExactly("%C3%BC%0D%0Ax: y");
    assertThat(seen.getFirst().get("Querator-Item-Tenant")).containsExactly("acme");
  }

  @Test
  void storesTheResponseOfAForwardedItemAsItsResult() throws IOException {
    String keeping = queue + "-results";
    user.ok("queues put --keep 1h --max-attempts 1", keeping);
    String fits = user.ok("produce --ids -o ndjson", keeping, "32768").json().path("id").asText();
    String tooLong =
        user.ok("produce --ids -o ndjson", keeping, "32769").json().path("id").asText();
    try (TestReceiver receiver = new TestReceiver()) {
      receiver.respond(
          request -> TestReceiver.Response.of(200, "é".repeat(Integer.parseInt(request.body()))));

      user.run("forward -n 2 --result", "--to=" + receiver.url("/"), keeping).with(3);
    }

    assertThat(user.ok("wait", keeping, fits).out().strip()).isEqualTo("é".repeat(32_768));
    assertThat(user.run("wait", keeping, tooLong).with(1).err()).contains("larger than the 64 KiB");
  }

  @Test
  void signsAForwardedCloudEvent(@TempDir Path directory) throws IOException {
    Path secret = Files.writeString(directory.resolve("secret"), WebhookSecret.generate().text());
    user.ok("produce --kind mail", queue, "a");
    try (TestReceiver receiver = new TestReceiver()) {
      user.ok(
          "forward -n 1 --format cloudevents",
          "--secret-file=" + secret,
          "--to=" + receiver.url("/"),
          queue);

      TestReceiver.Received request = receiver.received().getFirst();
      assertThat(request.header("ce-type")).isEqualTo("mail");
      assertThat(request.header("webhook-id")).isNotEmpty().isEqualTo(request.header("ce-id"));
      assertThat(request.header("webhook-signature")).startsWith("v1,");
    }
  }

  @Test
  void spendsNoAttemptWhileNoServerListens() throws IOException {
    user.ok("produce", queue, "a");
    try (Socket deaf = new Socket()) {
      deaf.bind(new InetSocketAddress("127.0.0.1", 0));

      assertThat(
              user.run("forward -n 1 --to", "127.0.0.1:" + deaf.getLocalPort(), queue)
                  .with(3)
                  .err())
          .contains("cannot connect");
    }

    assertThat(user.ok("items -o json", queue).each("attempts")).containsExactly("0");
  }
}
