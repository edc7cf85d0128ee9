package io.querator.node.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.google.protobuf.InvalidProtocolBufferException;
import io.querator.client.Call;
import io.querator.client.message.StorageItemsListRequest;
import io.querator.client.message.StorageItemsSearchRequest;
import io.querator.node.command.User.Ended;
import io.querator.node.contract.TestNodes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Commands whose queues change between two of their calls, or while their question is open. Each
/// test has its own namespace.
abstract class CommandRacesContract {
  private static final Supplier<String> YES = () -> "y";

  final Interceptor calls;

  /// Runs the command under test, through [#calls].
  final User operator;

  /// Acts meanwhile, on another node if there is one.
  final User other;

  private final String namespace = "n" + UUID.randomUUID().toString().substring(0, 8);
  final String queue;
  final String erase = "erase --tenant acme --namespace " + namespace;

  CommandRacesContract(TestNodes nodes, Path home) throws IOException {
    calls = new Interceptor(nodes.first());
    operator = User.of(calls.uri(), home);
    other = User.of(nodes.last(), home);
    api("namespaces.create", "'name':'%s'", namespace);
    queue = queue("a");
  }

  @AfterEach
  void closeInterceptor() {
    calls.close();
  }

  private String queue(String suffix) {
    other.ok(
        "queues put --partitions 3 --retry-delay 0s --max-attempts 0 --no-dead-queue --namespace",
        namespace,
        namespace + suffix);
    return namespace + suffix;
  }

  private JsonNode api(String call, String fields, Object... values) {
    return other.ok("api", call, ("{" + fields.formatted(values) + "}").replace('\'', '"')).json();
  }

  private void produce(int items, String options) {
    other.pipe("x\n".repeat(items).getBytes(UTF_8), "produce " + options + queue).with(0);
  }

  private Supplier<String> yesAfter(int items) {
    return () -> {
      produce(items, "--tenant acme ");
      return "y";
    };
  }

  private int stored(String name) {
    return other.items(name, "id").size();
  }

  // Questions

  @Test
  void removesNothingThatArrivesWhileTheQuestionIsOpen() {
    int items = 0;
    for (String command :
        List.of(
            "queues rm " + queue,
            "queues clear " + queue,
            "queues clear --tenant acme " + queue,
            erase)) {
      Ended ended = operator.answering(command, List.of(yesAfter(100), () -> "n")).with(1);

      assertThat(ended.err())
          .containsSubsequence(
              " " + items + " items",
              "has changed",
              (items + 100) + " items",
              "nothing was changed");
      items += 100;
      assertThat(stored(queue)).isEqualTo(items);
    }
  }

  @Test
  void removesABusyQueueAfterASecondQuestionAndReportsTheLastCount() {
    produce(2, "");

    Ended ended =
        operator.answering("queues rm " + queue, List.of(yesAfter(3), yesAfter(4))).with(0);

    assertThat(ended.err())
        .containsSubsequence(
            "with 2 items?",
            "with 5 items, and any items that arrive",
            "removed " + queue + " with 9 items");
    operator.run("queues info", queue).with(1);
  }

  @Test
  void forcesNoDeletionAfterItHasShownAnEmptyQueue() {
    String empty = queue("b");
    calls.beforeNext(Call.QUEUES_DELETE, () -> produce(2, ""));

    Ended ended =
        operator.answering("queues rm " + empty + " " + queue, List.of(YES, () -> "n")).with(3);

    assertThat(ended.err())
        .containsSubsequence("with 0 items?", queue + " with 2 items", "removed only " + empty);
    assertThat(stored(queue)).isEqualTo(2);
  }

  @Test
  void clearsNothingAfterItHasShownNoItems() {
    AtomicInteger clears = new AtomicInteger();
    calls.beforeEach(Call.QUEUE_CLEAR, _ -> clears.incrementAndGet());

    operator.answering("queues clear " + queue, List.of(YES)).with(0);
    assertThat(clears).hasValue(0);

    produce(2, "");
    operator.answering("queues clear " + queue, List.of(YES)).with(0);
    assertThat(stored(queue)).isZero();
  }

  @Test
  void asksOnceAboutQuietQueuesAndCountsTheirKeptJobs() {
    other.ok("queues edit --keep 1h --dead-queue", queue + "-dead", queue);
    produce(1, "");
    complete(queue, lease(queue), "");

    Ended ended = operator.answering("queues rm " + queue + "-dead " + queue, List.of(YES)).with(0);

    assertThat(ended.err()).contains("with 0 items and 1 kept or outgoing item?");
    operator.run("queues info", queue + "-dead").with(1);
  }

  @Test
  void forcesWithYes() {
    calls.beforeNext(Call.QUEUES_DELETE, () -> produce(2, ""));

    operator.ok("queues rm --yes", queue);

    operator.run("queues info", queue).with(1);
  }

  // Export

  @Test
  void printsAnItemOnceIfItBecomesDueMeanwhile() {
    for (String command : List.of("export -o json", "items -o json")) {
      produce(40, "--delay 1h ");
      other.ok("queues pause", queue);
      calls.beforeEach(Call.STORAGE_ITEMS_LIST, body -> runScheduled(partition(body)));

      List<String> origins = operator.ok(command, queue).each("origin");

      assertThat(origins).hasSize(40).doesNotHaveDuplicates();
      assertThat(other.items(queue, "state")).containsOnly("waiting");
      other.ok("queues clear --yes", queue);
    }
  }

  private static int partition(byte[] list) {
    try {
      return StorageItemsListRequest.parseFrom(list).getPartition();
    } catch (InvalidProtocolBufferException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void runScheduled(int partition) {
    List<String> ids =
        api("storage/scheduled.list", "'queue_name':'%s','partition':%d", queue, partition)
            .findValuesAsText("id");
    if (!ids.isEmpty()) {
      api(
          "storage/items.run",
          "'queue_name':'%s','partition':%d,'ids':['%s']",
          queue,
          partition,
          String.join("','", ids));
    }
  }

  // Erase

  /// Returns the response, which has no item if none can be delivered.
  private JsonNode lease(String from) {
    String request =
        "{'queue_name':'%s','client_id':'w','batch_size':1,'request_timeout':'1m','no_wait':true}";
    Ended ended = other.run("api queue.lease", request.formatted(from).replace('\'', '"'));
    return ended.err().contains("no items") ? MissingNode.getInstance() : ended.with(0).json();
  }

  private static String id(JsonNode leased) {
    return leased.at("/items/0/id").asText();
  }

  private void retry(JsonNode leased, String delay) {
    api(
        "queue.retry",
        "'queue_name':'%s','partition':%d,'items':[{'id':'%s','delay':'%s'}]",
        queue,
        leased.path("partition").asInt(),
        id(leased),
        delay);
  }

  private void complete(String from, JsonNode leased, String then) {
    api(
        "queue.complete",
        "'queue_name':'%s','partition':%d,'request_timeout':'1m','done':[{'id':'%s','then':[%s]}]",
        from,
        leased.path("partition").asInt(),
        id(leased),
        then);
  }

  private void handOn(String from, JsonNode leased, String to) {
    complete(from, leased, "{'queue_name':'%s','tenant':'acme'}".formatted(to));
  }

  private static StorageItemsSearchRequest search(byte[] body) {
    try {
      return StorageItemsSearchRequest.parseFrom(body);
    } catch (InvalidProtocolBufferException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void erasesAJobThatIsRetriedBeforeEachDeleteAndCountsItOnce() {
    produce(1, "--tenant acme ");
    retry(lease(queue), "0s");
    JsonNode held = lease(queue);
    AtomicInteger deletes = new AtomicInteger();
    calls.beforeEach(
        Call.STORAGE_ITEMS_DELETE,
        _ -> {
          // The worker also overrides the erasure's pause, as if that could not be made.
          other.ok("queues resume --tenant acme", queue);
          if (deletes.getAndIncrement() == 0) {
            retry(held, "0s");
          } else {
            retry(lease(queue), "0s");
          }
        });

    JsonNode report = operator.ok(erase + " --yes -o json").json();

    assertThat(stored(queue)).isZero();
    assertThat(report.path("items").asInt()).isOne();
  }

  @Test
  void countsAJobOnceIfItMovesDuringADryRun() {
    produce(20, "--tenant acme --delay 1h ");
    calls.beforeEach(
        Call.STORAGE_ITEMS_SEARCH,
        body -> {
          if (search(body).getState().equals("waiting")) {
            List.of(0, 1, 2).forEach(this::runScheduled);
          }
        });

    assertThat(operator.ok(erase + " --dry-run -o json").json().path("items").asInt())
        .isEqualTo(20);
  }

  @Test
  void erasesAJobThatLeavesEachQueueBeforeItIsSearched() {
    String second = queue("b");
    other.ok("queues tenant --weight 1 --max-leased 7", second, "acme");
    produce(1, "--tenant acme ");
    calls.beforeEach(
        Call.STORAGE_ITEMS_SEARCH,
        body -> {
          String searched = search(body).getQueueName();
          String next = searched.equals(queue) ? second : queue;
          JsonNode leased = lease(searched);
          if (!id(leased).isEmpty()) {
            handOn(searched, leased, next);
            await().atMost(User.PATIENCE).until(() -> stored(next) == 1);
          }
        });

    JsonNode report = operator.ok(erase + " --yes -o json").json();

    assertThat(stored(queue) + stored(second)).isZero();
    assertThat(report.path("items").asInt()).isOne();
    assertThat(operator.ok("queues tenants", queue).out()).isEmpty();
    assertThat(operator.ok("queues tenants", second).out()).isEqualTo("acme\t1\t7\t-\t-\tno\n");
  }

  @Test
  void leavesAnOperatorsPauseInPlace() {
    produce(1, "--tenant acme ");
    lease(queue);
    operator.ok("queues pause --tenant acme", queue);

    operator.ok(erase + " --yes");

    assertThat(operator.ok("queues tenants", queue).out()).endsWith("yes\n");
  }

  @Test
  void resumesTheTenantWhenItIsInterrupted() {
    produce(1, "--tenant acme ");
    lease(queue);
    CompletableFuture<User.Running> running = new CompletableFuture<>();
    calls.beforeNext(Call.STORAGE_ITEMS_DELETE, () -> running.join().signal());

    running.complete(operator.start(erase + " --yes"));

    assertThat(running.join().end().with(3).err()).contains("pausing tenant acme", "interrupted");
    assertThat(operator.ok("queues tenants", queue).out()).isEmpty();
  }

  @Test
  void erasesOnlyPartlyWhileJobsKeepArriving() {
    produce(1, "--tenant acme ");
    calls.beforeEach(
        Call.STORAGE_ITEMS_SEARCH,
        body -> {
          if (search(body).getState().equals("scheduled")) {
            produce(1, "--tenant acme ");
          }
        });

    assertThat(operator.run(erase + " --yes").with(3).err()).contains("keep arriving");
  }

  @Test
  @Tag("long")
  void erasesOnlyPartlyWhileAFollowUpCannotLeave() {
    String second = queue("b");
    other.ok("queues pause --produce", second);
    produce(1, "--tenant acme ");
    handOn(queue, lease(queue), second);

    assertThat(operator.run(erase + " --yes").with(3).err())
        .contains("not erased: the follow-ups, parts and copies that have not left " + queue);

    other.ok("queues resume", second);
    await().atMost(User.PATIENCE).until(() -> stored(second) == 1);
    assertThat(operator.ok(erase + " --yes -o json").json().path("items").asInt()).isOne();
  }

  // Edits

  @Test
  void changesSomeSettingsAndKeepsTheOthers() {
    operator.ok("queues edit --rate 5", queue);
    operator.ok("queues pause --tenant acme", queue);
    operator.ok("queues put --max-leased 9", queue);
    operator.ok("queues put --max-leased 3 --namespace", namespace, queue + "-new");
    operator.ok("schedules put --every 1h", queue, "hourly");
    operator.ok("schedules pause", queue, "hourly");

    JsonNode flow = operator.ok("queues info -o json", queue).json().path("flow");
    assertThat(flow.path("rate").asInt()).isEqualTo(5);
    assertThat(flow.path("max_leased").asInt()).isEqualTo(9);
    assertThat(flow.at("/tenants/0/paused").asBoolean()).isTrue();
    assertThat(operator.ok("schedules ls", queue).out()).contains("every 1h", "paused");
  }
}
