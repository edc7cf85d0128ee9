package io.querator.node.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.cli.shell.Json;
import io.querator.client.AwsAccessKeyId;
import io.querator.client.push.WebhookSecret;
import io.querator.node.command.User.Ended;
import io.querator.node.command.User.Running;
import io.querator.node.contract.TestReceiver;
import io.querator.node.contract.TestServer;
import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// All commands but those of [WorkIT], on a node that wants keys.
final class CommandsIT {
  private static final String KEY = "qtr-admin-" + "k".repeat(43);

  @TempDir private static Path home;
  private static TestServer server;
  private static User user;

  @BeforeAll
  static void startNode() {
    server = TestServer.start("--access-admin-key=" + KEY);
    user = User.of(server.uri(), home).with("QUERATOR_API_KEY", KEY);
  }

  @AfterAll
  static void stopNode() {
    server.close();
  }

  private static List<String> numbers(int count) {
    return IntStream.rangeClosed(1, count).mapToObj(Integer::toString).toList();
  }

  private static byte[] lines(int count) {
    return String.join("\n", numbers(count)).getBytes(UTF_8);
  }

  @Test
  void importsAGroupInOrderIntoAQueueWithOtherPartitions() {
    user.ok("queues create grouped --partitions 2");
    user.ok("queues create regrouped --partitions 5");
    user.pipe(lines(20), "produce --tenant acme --group order grouped").with(0);

    user.pipe(user.ok("export grouped").out().getBytes(UTF_8), "import regrouped").with(0);

    assertThat(user.items("regrouped", "utf8")).isEqualTo(numbers(20));
    assertThat(user.items("regrouped", "group")).containsOnly("order");
  }

  @Test
  void splitsJoinsAndPrintsTheResult() {
    user.ok("queues put videos --keep 1h");
    user.ok("queues put segments");
    user.ok("queues put uploads");
    String id =
        user.ok("produce videos film --reference holiday --ids -o ndjson")
            .json()
            .path("id")
            .asText();

    user.ok("work videos -n 1 --split segments --result -- seq 2");
    user.ok("work segments -n 2 --result -- tr 12 ab");
    user.ok("work videos -n 1 --split segments --result -- printenv QUERATOR_ITEM_PARTS_OK");

    assertThat(user.ok("wait videos " + id).out()).isEqualTo("true\n");
    assertThat(user.ok("explain videos " + id).out()).contains("run querator wait");
    assertThat(user.ok("history videos --reference holi* -o json").each("origin"))
        .containsExactly(id);
    assertThat(user.ok("history videos --reference holi -o json").each("origin")).isEmpty();
    for (String lower : List.of("edit videos --keep 0s", "put videos --keep 1ms")) {
      assertThat(user.run("queues " + lower).err()).contains("would delete 1 kept item of videos");
    }
    user.ok("queues edit videos --keep 59m"); // This deletes nothing yet.
    user.ok("produce videos again");
    user.ok("work videos -e --then uploads -- cat");
    assertThat(user.items("uploads", "utf8")).containsExactly("again");
  }

  @Test
  void readsAnAnswerAndListsParts() {
    user.ok("queues put answering --keep 1h");
    user.ok("queues put asked");
    String answer = "{\"split\": [{\"queue_name\": \"asked\", \"utf8\": \"x\"}], \"memo\": \"m\"}";
    String id =
        user.pipe(answer.getBytes(UTF_8), "produce answering --whole --ids -o ndjson")
            .with(0)
            .json()
            .path("id")
            .asText();

    user.ok("work answering -n 1 --answer -- cat");
    user.ok("work asked -n 1 --result -- cat");
    user.run("work answering -n 1 --answer -- printenv QUERATOR_ITEM_MEMO").with(3);

    assertThat(user.ok("parts answering " + id + " -o json").each("result")).containsExactly("x");
    user.run("wait answering " + id + " --max-wait 0s").with(5);
  }

  @Test
  void subscribesToATopicAndReplaysIt() {
    user.ok("queues put events --topic --keep 1h");
    user.ok("queues put mailed");
    user.ok("subscriptions put events --to mailed --kind order.*");
    user.ok("produce events a b --kind order.paid --wait");

    assertThat(user.ok("subscriptions ls events -o json").each("name")).containsExactly("mailed");
    user.ok("subscriptions rm events mailed");
    assertThat(user.ok("replay events --to mailed --since 1h").err()).contains("copied 2 items");
    assertThat(user.ok("subscriptions ls events -o json").json()).isEmpty();
  }

  @Test
  void refusesToMakeAnExistingQueueATopic() {
    user.ok("queues put no-topic");

    for (String verb : List.of("put", "edit")) {
      assertThat(user.run("queues " + verb + " no-topic --topic").with(1).err())
          .contains("'no-topic' is not a topic", "create it again");
    }
    assertThat(user.ok("queues put no-topic").err()).doesNotContain("warning");
  }

  @Test
  void warnsWhenASubscriptionCannotCopyEverything() {
    user.ok("queues put brief --topic --keep 1m");
    user.ok("queues put briefed");

    assertThat(user.ok("subscriptions put brief --to briefed").err()).doesNotContain("warning");
    assertThat(user.ok("replay brief --to briefed --since 48h").err()).contains("kept for only 1m");
    assertThat(user.run("subscriptions put brief --to briefed --since 2s --until 1s").with(1).err())
        .contains("'briefed' exists with another to or since");
    assertThat(user.ok("queues rm briefed --yes").err())
        .contains("warning: Subscription 'briefed' of 'brief' was deleted");
  }

  @Test
  void refusesNoJoinThatAnExportLeavesOut() {
    user.ok("queues put skipping --keep 1h");
    user.ok("queues put skipped");
    String id = user.ok("produce skipping film --ids").out().strip();
    user.ok("signal skipping " + id + " go");
    user.ok("work skipping -n 1 --split skipped -- seq 2");

    assertThat(user.ok("export skipping --skip-checkpointed").err()).contains("left out 1 job");
  }

  @Test
  void refusesToExportAnOpenJoin() {
    user.ok("queues put joining");
    user.ok("queues put joined");
    user.ok("produce joining film");
    assertThat(user.ok("export joining").out()).hasLineCount(1);

    user.ok("work joining -n 1 --split joined -- seq 2");

    await().until(() -> user.items("joined", "id").size() == 2);
    for (String queue : List.of("joining", "joined")) {
      User.Ended refused = user.run("export", queue).with(1);
      assertThat(refused.out()).isEmpty();
      assertThat(refused.err()).contains("belongs to a join", "--without-joins");
    }
    assertThat(user.ok("export joined --without-joins").out()).hasLineCount(2);
  }

  @Test
  void refusesToExportWhatHasNotReachedAnotherQueue() {
    user.ok("queues put stopped");
    user.ok("queues pause stopped --produce");
    user.ok("queues put following");
    user.ok("produce following first");
    user.ok("work following -n 1 --then stopped -- echo second");
    user.ok("queues put published --topic");
    user.ok("subscriptions put published --to stopped");
    user.ok("produce published event");

    await().until(() -> user.items("published", "id").isEmpty());
    for (String queue : List.of("following", "published")) {
      assertThat(user.run("export", queue).with(1).err())
          .contains("have not reached their queues", "--without-outgoing");
    }
    user.ok("queues resume stopped");
    await().until(() -> user.items("stopped", "id").size() == 2);
    user.ok("export following");
    user.ok("export published");
  }

  @Test
  void refusesAnIntervalWithATimeZone() {
    user.ok("queues put zoned");
    String put = "schedules put zoned daily --paused --every ";

    assertThat(user.run(put + "24h --time-zone Europe/Berlin").with(1).err())
        .contains("for local times use 'cron'");
    assertThat(user.ok(put + "24h").err()).doesNotContain("warning");
  }

  @Test
  void printsTheTablesOfAnOutbox() {
    assertThat(user.ok("outbox ddl postgres --table shop.Jobs").out())
        .contains("CREATE TABLE \"shop\".\"Jobs\" (", "CREATE TABLE \"shop\".\"Jobs_state\" (");
    assertThat(user.ok("outbox ddl mariadb -o json").json().path("ddl").asText())
        .contains("CREATE TABLE querator_outbox (", "AUTO_INCREMENT");
    assertThat(user.run("outbox ddl oracle").with(2).err()).contains("postgres, mysql");
    assertThat(user.run("outbox ddl mongodb --table a-b").with(2).err())
        .contains("--table must be");
  }

  @Test
  void editsOnlyWhatIsGiven() {
    user.ok("queues create edited --reference shop --max-attempts 3");

    user.ok("queues edit edited --expire-timeout 2d");
    user.ok("queues create edited --if-absent");

    user.run("queues create edited").with(1);
    assertThat(user.ok("queues info edited").out())
        .contains(
            "reference\tshop\n",
            "max_attempts\t3\n",
            "dead_queue\tedited-dead\n",
            "expire_timeout\t48h0m0s\n");
  }

  @Test
  void asksBeforeItRemovesADeadLetterQueue() {
    user.ok("queues put guarded");

    for (String command : List.of("put", "edit")) {
      assertThat(user.run("queues " + command + " guarded --dead-queue", "").with(2).err())
          .contains("instead of moving them to guarded-dead", "add --yes");
    }
    assertThat(user.ok("queues info guarded").out()).contains("guarded-dead");

    user.ok("queues edit guarded --no-dead-queue --yes");
    assertThat(user.ok("queues info guarded").out()).doesNotContain("guarded-dead");
    user.ok("queues put guarded --no-dead-queue");
  }

  @Test
  void listsTheItemsThatMatchAPattern() {
    user.ok("queues put patterns");
    user.ok("produce patterns a --kind email --reference order-17");
    user.ok("produce patterns b --kind email-receipt --reference order-170");
    user.ok("produce patterns c --kind sms --reference cart-17");

    assertThat(user.ok("items patterns --kind email* -o json").each("kind"))
        .containsExactly("email", "email-receipt");
    assertThat(user.ok("items patterns --kind email -o json").each("kind"))
        .containsExactly("email");
    assertThat(user.ok("items patterns --reference *-17 -o json").each("kind"))
        .containsExactly("email", "sms");
  }

  @Test
  void declaresAQueueAndKeepsWhatIsNotGiven() {
    assertThat(user.ok("queues put declared --rate 5").err()).contains("created", "declared-dead");
    assertThat(user.ok("queues put declared --max-leased 2").err()).contains("changed declared");
    assertThat(user.ok("queues put declared --rate 5").err()).contains("has these settings");

    JsonNode flow = user.ok("queues info declared -o json").json().path("flow");
    assertThat(List.of(flow.path("max_leased").asInt(), flow.path("rate").asInt()))
        .containsExactly(2, 5);
  }

  @Test
  void showsAndCopiesTheAttributesOfAnItem() {
    user.ok("queues put typed --tag team=shop --drop-expired true");
    user.ok("queues put typed-copy");
    String line =
        """
        {"utf8": "a", "attributes": [{"name": "note", "type": "String", "text": "two\\nlines"},
          {"name": "raw", "type": "Binary", "bytes": "AP8="}]}\
        """;
    user.pipe(line.getBytes(UTF_8), "import typed").with(0);

    user.pipe(user.ok("export typed").out().getBytes(UTF_8), "import typed-copy").with(0);

    String messageId = user.items("typed-copy", "message_id").getFirst();
    String id = user.items("typed-copy", "id").getFirst();
    String[] shown = {messageId, "note=two\\nlines", "raw=AP8= (Binary)"};
    assertThat(user.ok("explain typed-copy", id).out()).contains(shown);
    assertThat(user.ok("items typed-copy --attributes -o tsv").out()).contains(shown);
    assertThat(user.ok("queues info typed").out()).contains("shop", "drop_expired");
  }

  @Test
  void importsEveryExportedItemWithItsUniqueKey() {
    user.ok("queues put unique");
    user.ok("queues put rekeyed");
    user.ok("produce unique --unique-key k a skipped");
    String line =
        "{\"utf8\": \"b\", \"unique_key\": \"k\", \"unique\": \"off\", \"priority\": 3.0}";
    user.pipe(line.getBytes(UTF_8), "import unique").with(0);

    user.pipe(user.ok("export unique").out().getBytes(UTF_8), "import rekeyed").with(0);
    user.ok("produce rekeyed --unique-key k skipped");

    assertThat(user.items("rekeyed", "utf8")).containsExactly("a", "b");
    assertThat(user.items("rekeyed", "unique_key")).containsOnly("k");
  }

  @Test
  void leavesNoDeadQueueWhenTheQueueIsRefused() {
    assertThat(user.run("queues create refused --lease-timeout 31d").with(1).err())
        .contains("lease timeout is too long");

    assertThat(user.ok("queues -o json ls refused").json()).isEmpty();
  }

  @Test
  void findsTheSubCommandBehindOptions() {
    user.ok("queues --output=json --timeout 1m create behind");

    assertThat(user.ok("queues -o json").each("queue_name")).contains("behind");
    assertThat(user.ok("queues -ojson list behind").json()).hasSize(2);
    assertThat(user.ok("queues -o json --help").out())
        .contains("create a queue and its dead-letter queue");
  }

  @Test
  void managesPushDelivery(@TempDir Path own) throws IOException {
    try (TestServer node = TestServer.start(TestReceiver.ALLOW);
        TestReceiver receiver = new TestReceiver()) {
      String url = "--url=" + node.uri();
      user.ok("queues create pushed", url);

      String secret =
          user.ok(
                  "push put pushed --request-timeout 5s -H X-Key=hidden",
                  url,
                  "--to",
                  receiver.url("/"))
              .out();

      assertThat(secret).matches("whsec_\\S+\n");
      assertThat(user.ok("queues info pushed -o json", url).json().path("push").toString())
          .contains(receiver.url("/"), "\"5s\"", "X-Key")
          .doesNotContain("whsec", "hidden");
      Path file = Files.writeString(own.resolve("secret"), secret);
      assertThat(
              user.ok(
                      "push put pushed",
                      url,
                      "--secret-file=" + file,
                      "--prefix",
                      receiver.url("/"))
                  .out())
          .isEmpty();
      assertThat(
              user.ok("push secret --tenant acme --label 2", "--secret-file=" + file).out().strip())
          .isEqualTo(WebhookSecret.parse(secret.strip()).forTenant("acme", "2").text());
      assertThat(user.ok("push secret").out()).startsWith("whsec_").isNotEqualTo(secret);
      user.ok("push rm pushed", url);
      assertThat(user.ok("queues info pushed -o json", url).json().has("push")).isFalse();
    }
  }

  @Test
  void managesSchedules() {
    user.ok("queues create timed");
    user.run("schedules put timed leap").with(2);
    assertThat(user.run("schedules put timed leap --cron", "0 25 * * *").with(1).err())
        .contains("the hour must be from 0 to 23");
    assertThat(
            user.ok(
                    "schedules put timed leap hello --tenant acme --time-zone Asia/Tokyo --cron",
                    "0 12 29 2 *")
                .err())
        .contains("-02-29T03:00:00Z");

    user.ok("schedules pause timed leap");
    user.ok(
        "schedules put timed leap hello --tenant acme --time-zone Asia/Tokyo --cron",
        "0 12 29 2 *");
    assertThat(user.ok("schedules ls timed").out())
        .contains("leap\t0 12 29 2 * Asia/Tokyo\tpaused");
    assertThat(user.ok("schedules run timed leap").err()).contains("added item");
    assertThat(user.ok("schedules run timed leap").err()).contains("skipped");
    assertThat(user.ok("schedules resume timed leap -o json").json().at("/item/tenant").asText())
        .isEqualTo("acme");
    user.run("schedules rm timed lea").with(1);
    user.ok("schedules rm timed leap --dry-run");
    user.ok("schedules rm timed leap");

    assertThat(user.ok("schedules ls timed -o json").json()).isEmpty();
    assertThat(user.items("timed", "utf8")).containsExactly("hello");
  }

  @Test
  void removesOnlyWhenItIsToldTo() {
    user.ok("queues create removed");
    user.ok("produce removed a b");

    assertThat(user.run("queues clear removed").with(2).err()).contains("2 items", "--yes");
    user.run("queues rm removed").with(2);
    user.run("queues rm removed absent --yes").with(1);
    user.run("queues rm removed-dead --yes").with(1);
    assertThat(user.ok("queues rm removed --yes --dry-run -o json").each("items"))
        .containsExactly("2");
    assertThat(user.items("removed", "utf8")).containsExactly("a", "b");

    user.ok("queues clear removed --yes");
    assertThat(user.items("removed", "utf8")).isEmpty();
    user.ok("queues rm removed-dead removed --yes");
    assertThat(user.ok("queues ls removed").out()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"produce cut --file", "import cut"})
  void sendsNothingFromAJsonLinesFileWithACutLine(String command) throws IOException {
    String good = "{\"utf8\": \"a\"}\n";
    Path file =
        Files.writeString(home.resolve("cut.jsonl"), good.repeat(2500) + "{\"utf8\":\n" + good);
    user.ok("queues put cut");

    assertThat(user.run(command, file.toString()).with(2).err())
        .contains("cut.jsonl, line 2501: this is not JSON");
    assertThat(user.items("cut", "utf8")).isEmpty();
  }

  @Test
  void producesLinesInOrderAndOnceUnderAKey() {
    user.ok("queues create lines");

    user.pipe(lines(2500), "produce lines --idempotency-key заказ-17").with(0);
    Ended again = user.pipe(lines(2500), "produce lines - --idempotency-key заказ-17 -o json");

    assertThat(again.each("repeated")).containsExactly("2500");
    assertThat(user.items("lines", "utf8")).isEqualTo(numbers(2500));
    assertThat(user.ok("tail lines -e -n 3 -o json").each("utf8"))
        .containsExactly("2498", "2499", "2500");
    Ended some = user.ok("items lines");
    assertThat(some.out()).hasLineCount(100);
    assertThat(some.err()).contains("there are more");
  }

  @Test
  void followsPlainItemsThatComeJustAfterUrgentOnes() {
    user.ok("queues create ranked");
    try (Running tail = user.start("tail ranked --interval 10ms -o json")) {
      List<String> payloads = List.of("1a", "3a", "1b", "3b");
      for (String payload : payloads) {
        user.ok("produce ranked --priority " + payload.charAt(0), payload);
        tail.awaitOutput('"' + payload + '"');
      }

      assertThat(tail.stop().with(0).each("utf8")).isEqualTo(payloads);
    }
  }

  @Test
  void followsAPipeAndSaysHowFarItCame() throws IOException {
    user.ok("queues create piped");
    user.ok("produce piped older old");
    try (Running tail = user.start("tail piped -n 1 -o json");
        PipedOutputStream pipe = new PipedOutputStream()) {
      tail.awaitOutput("\"old\"");
      Running produce = user.start(new PipedInputStream(pipe), "produce piped");

      pipe.write("x\n".getBytes(UTF_8));
      pipe.flush();
      tail.awaitOutput("\"x\"");
      pipe.write(new byte[] {-1, '\n'});
      pipe.flush();

      assertThat(produce.end().with(3).err()).contains("line 2", "only the first 1 item");
      assertThat(tail.stop().with(0).each("utf8")).containsExactly("old", "x");
    }
  }

  @Test
  void producesTheRowsOfASpreadsheetWithFieldsFromColumns() throws IOException {
    user.ok("queues create sheet");
    String rows = "Orders;;\r\nShop;Order;Rank\r\nacme;17;2,0\r\n;18;\r\n";
    Path file = Files.writeString(home.resolve("orders.csv"), rows);
    String command =
        "produce sheet --tenant other --column tenant=shop --column group=Order --column"
            + " priority=Rank --unique done";

    Ended broken = user.pipe((rows + "acme;19;9\r\n").getBytes(UTF_8), command).with(2);
    Ended preview = user.ok(command + " --dry-run -o json -f", file);
    assertThat(user.items("sheet", "utf8")).isEmpty();
    user.ok(command + " -f", file);

    assertThat(broken.err()).contains("stdin, line 5: priority must be");
    assertThat(preview.each("tenant")).containsExactly("acme", "other");
    assertThat(user.items("sheet", "utf8"))
        .containsExactlyInAnyOrder(
            "{\"Shop\":\"acme\",\"Order\":\"17\",\"Rank\":\"2,0\"}",
            "{\"Shop\":\"\",\"Order\":\"18\",\"Rank\":\"\"}");
    assertThat(user.items("sheet", "tenant")).containsExactlyInAnyOrder("acme", "other");
    assertThat(user.items("sheet", "group")).containsExactlyInAnyOrder("17", "18");
    assertThat(user.items("sheet", "priority")).contains("2");
  }

  @Test
  void takesDueTimesFromAColumn() {
    user.ok("queues create due");
    byte[] rows = "id,at,after\n1,2031-01-31 10:00:00+01:00,2d\n2,,\n".getBytes(UTF_8);

    Ended delayed = user.pipe(rows, "produce due --column delay=after --dry-run -o json").with(0);
    Ended wrong = user.pipe(rows, "produce due --column enqueue-at=after").with(2);
    user.pipe(rows, "produce due --column enqueue_at=at --delay 1h").with(0);

    assertThat(delayed.each("delay")).containsExactly("48h0m0s", "");
    assertThat(wrong.err()).contains("line 2: enqueue-at must be a time with its zone");
    assertThat(user.items("due", "enqueue_at")).hasSize(2).containsOnlyOnce("2031-01-31T09:00:00Z");
  }

  @Test
  void importsJsonPayloadsWithAllTheirDigits() {
    user.ok("queues create digits");
    String items = "{\"json\": {\"a\": [1.10, 1e400]}, \"kind\": null}\n{\"json\": null}\n";

    user.pipe(items.getBytes(UTF_8), "import digits").with(0);

    assertThat(user.items("digits", "utf8"))
        .containsExactlyInAnyOrder("{\"a\":[1.10,1e400]}", "null");
    assertThat(user.items("digits", "encoding")).containsOnly("json");
  }

  @Test
  void producesAJsonArrayFromAPipeOnlyIfItIsComplete() {
    user.ok("queues create array");
    String open = "[\n" + "  {\"to\": \"ann\", \"id\": 7},\n".repeat(1500);

    assertThat(user.pipe(open.getBytes(UTF_8), "produce array").with(2).err()).contains("not JSON");
    user.pipe(
            (open + "  {\"to\": \"bob\", \"id\": 8}\n]\n").getBytes(UTF_8),
            "produce array --column payload=to --column unique-key=id")
        .with(0);

    assertThat(user.items("array", "utf8")).containsExactlyInAnyOrder("ann", "bob");
  }

  @Test
  void importsWholeNumbersWithAFractionAndDurationsInDays() {
    user.ok("queues create spelled");

    user.pipe(
            "{\"utf8\": \"a\", \"priority\": 2.0, \"delay\": \"7d\"}".getBytes(UTF_8),
            "import spelled")
        .with(0);
    user.pipe("{\"utf8\": \"b\", \"priority\": 2.5}".getBytes(UTF_8), "import spelled").with(2);
    Ended nul = user.pipe("\n{\"utf8\": \"a\0\"}".getBytes(UTF_8), "import spelled").with(2);

    assertThat(nul.err()).contains("line 2", "NUL");
    assertThat(user.items("spelled", "priority")).containsExactly("2");
    assertThat(user.items("spelled", "state")).containsExactly("scheduled");
  }

  @Test
  void producesNothingOfAFileWithAMistake() throws IOException {
    user.ok("queues create legacy");
    Path file =
        Files.writeString(
            home.resolve("legacy"), "a\r\n".repeat(50_000) + "Zoë", StandardCharsets.ISO_8859_1);
    byte[] json =
        ("{\"utf8\": \"a\"}\n".repeat(1500) + "{\"utf8\": \"a\", \"knd\": \"b\"}").getBytes(UTF_8);

    assertThat(user.run("produce legacy -f", file).with(2).err())
        .contains("line 50001", "--charset");
    assertThat(user.pipe(json, "import legacy").with(2).err()).contains("line 1501", "'knd'");
    user.pipe(
            "\r\nZoë\r\n".getBytes(StandardCharsets.ISO_8859_1), "produce legacy --charset latin1")
        .with(0);

    assertThat(user.items("legacy", "utf8")).containsExactly("Zoë");
  }

  @ParameterizedTest
  @ValueSource(strings = {"json", "ndjson"})
  void importsWhatPowerShellSavedOfAnExport(String format) {
    String copy = format + "-dead";
    user.ok("queues create --partitions 2", format);
    user.ok(
        "produce --kind k --reference r --encoding e -H Tenant=ü --priority 2",
        format,
        "@pom.xml",
        "日本\r\n🐀");
    user.ok("produce --delay 1h", format, "later");
    user.pipe(new byte[] {0, -1, '\n'}, "produce --whole", format).with(0);

    user.pipe(
            user.ok("export -o", format, format)
                .out()
                .replace("\n", "\r\n")
                .getBytes(StandardCharsets.UTF_16),
            "import",
            copy)
        .with(0);

    assertThat(user.items(copy, "utf8")).containsExactlyInAnyOrder("@pom.xml", "日本\r\n🐀", "later");
    for (String field :
        List.of(
            "bytes",
            "kind",
            "reference",
            "encoding",
            "tenant",
            "priority",
            "enqueue_at",
            "state")) {
      assertThat(user.items(copy, field))
          .isNotEmpty()
          .containsExactlyInAnyOrderElementsOf(user.items(format, field));
    }
  }

  @Test
  void explainsWhichTenantIsNext() {
    user.ok("queues create turns");
    user.ok("produce turns a --tenant", "acme\033[2J");

    assertThat(user.ok("explain turns").out())
        .containsPattern("NEXT +TENANT.*\n1 +acme")
        .doesNotContain("\033");
    user.ok("queues rm turns --yes");
  }

  @Test
  void tellsOfAPauseEverywhereWithoutCommandingTheTerminal() {
    user.ok("queues create held");
    String id = user.ok("produce held --ids", "a\033[2J\tb").out().strip();

    user.ok("queues pause held --note", "deploy\033[2J");

    for (String command :
        List.of("explain held", "explain " + id, "top", "top nothing --sort name")) {
      assertThat(user.ok(command).out())
          .contains("held", "paused", "deploy")
          .doesNotContain("\033");
    }
    assertThat(user.ok("items held").out())
        .startsWith(id + "\twaiting\t")
        .contains("a\\u001b[2J\\tb");
    assertThat(user.run("check held").with(1).out()).isEqualTo("WARNING held: paused\n");
    user.ok("queues resume held");
    assertThat(user.ok("explain held").out()).doesNotContain("paused");
  }

  @Test
  void checksAsMonitorsExpect() {
    user.ok("queues create checked");
    user.ok("produce checked a b c");

    assertThat(user.ok("check checked --format nagios --waiting 3,5 --age 1h").out())
        .startsWith("OK checked | ")
        .contains(" waiting=3;3;5 ");
    user.run("check checked --format nagios --waiting 2,5").with(1);
    user.run("check checked --format nagios --consumers 1").with(2);
    assertThat(user.run("check absent --format nagios").with(3).out()).startsWith("UNKNOWN");
    assertThat(user.run("check checked --waiting 2 --format prometheus").with(1).out())
        .contains("queue_check_status{queue=\"checked\"} 2\n");
  }

  @Test
  void redrivesWhatIsSelected() {
    user.ok("queues create dying");
    user.ok("produce dying a b --kind x");
    user.ok("produce dying c --kind y");
    user.run("work dying -n 3 -o json -- sh -c", "exit 65").with(3);
    await()
        .atMost(User.PATIENCE)
        .until(() -> user.ok("items dying --state dead -o json").json().size() == 3);

    assertThat(user.ok("redrive dying-dead --dry-run").out())
        .isEqualTo("2\tx\texit status 65\n1\ty\texit status 65\n");
    assertThat(user.ok("redrive dying-dead --kind x").out()).startsWith("moved 2 items");

    await()
        .atMost(User.PATIENCE)
        .untilAsserted(
            () -> assertThat(user.items("dying", "utf8")).containsExactlyInAnyOrder("a", "b"));
  }

  @Test
  void redrivesOnlyItemsThatHaveBeenDeadLongEnough() {
    user.ok("queues create aging");
    user.ok("produce aging a");
    user.run("work aging -n 1 -o json -- sh -c", "exit 65").with(3);
    await().atMost(User.PATIENCE).until(() -> user.items("aging-dead", "id").size() == 1);

    assertThat(user.ok("redrive aging-dead --older-than 1h").out()).startsWith("moved 0 items");
    assertThat(user.ok("redrive aging-dead --older-than 1ms").out()).startsWith("moved 1 item");
  }

  @Test
  void redrivesByTheExactErrorOnRequest() {
    user.ok("queues create exact");
    user.ok("produce exact 1 12");
    user.run("work exact -n 2 -o json -- sh -c", "cat >&2; exit 65").with(3);
    await().atMost(User.PATIENCE).until(() -> user.items("exact-dead", "id").size() == 2);

    assertThat(user.run("redrive exact-dead --exact").with(2).err()).contains("needs --error");
    assertThat(user.ok("redrive exact-dead --exact --error status").out()).startsWith("moved 0");
    user.ok("redrive exact-dead --exact --error", "exit status 65: 1");

    assertThat(user.items("exact-dead", "utf8")).containsExactly("12");
  }

  @Test
  void resumesAScheduleThatIsSavedAsNotPaused() {
    user.ok("queues create resumed");
    user.ok("schedules put resumed daily --every 24h --paused hello");
    assertThat(user.ok("schedules ls resumed").out()).contains("paused");

    user.ok("schedules put resumed daily hello --every 24h --paused=false");

    assertThat(user.ok("schedules ls resumed").out()).contains("daily").doesNotContain("paused");
  }

  @Test
  void checksWithoutTheNoticeAboutRetriesOnRequest() {
    user.ok("queues create backing-off --retry-delay 240h --retry-delay-max 240h");
    user.ok("produce backing-off a");
    user.run("work backing-off -n 1 -o json -- false");
    await()
        .atMost(User.PATIENCE)
        .untilAsserted(() -> assertThat(user.run("check backing-off").out()).contains("retrying"));

    assertThat(user.ok("check backing-off --ignore-retrying").out()).isEqualTo("OK backing-off\n");
  }

  @Test
  void redrivesByIdAndByErrorAndSaysWhenNothingMatches() {
    user.ok("queues create causes");
    user.pipe(lines(6), "produce causes").with(0);
    user.run(
            "work causes -n 6 -o json -- sh -c",
            "n=$(cat); [ $n -le 2 ] && echo \"KeyError: 'id'\" >&2 || echo timeout for order $n >&2; exit 65")
        .with(3);
    await().atMost(User.PATIENCE).until(() -> user.items("causes-dead", "id").size() == 6);
    assertThat(user.items("causes-dead", "dead_attempts")).containsOnly("1");

    assertThat(user.run("redrive causes-dead --error KeyErorr").with(1).err())
        .containsSubsequence(
            "none of the 6 items in causes-dead matches. The closest errors are:",
            "KeyError: 'id' (2 items)",
            "timeout for order <n> (4 items)");
    assertThat(user.ok("redrive causes-dead --error KeyError").out()).startsWith("moved 2 items");
    List<String> ids = user.items("causes-dead", "id");
    String origin = user.items("causes-dead", "origin").get(1);
    user.run("redrive causes-dead", ids.getFirst(), "0".repeat(27)).with(1);
    assertThat(user.ok("redrive causes-dead", ids.getFirst(), origin).out())
        .startsWith("moved 2 items");
    assertThat(user.items("causes-dead", "id")).isEqualTo(ids.subList(2, 4));
    assertThat(
            user.ok("redrive causes-dead --cause", "exit status 65: timeout for order <n>").out())
        .startsWith("moved 2 items");
    assertThat(user.ok("redrive causes-dead --error KeyError").err())
        .contains("causes-dead is empty");
  }

  @Test
  void worksWithKeysThatAllowNothingElse() {
    user.ok("queues create keyed");
    User producer = user.with("QUERATOR_API_KEY", user.ok("keys create p --produce keyed").out());
    JsonNode key = user.ok("keys create c --consume key* --expires-in 1d -o json").json();
    User consumer = user.with("QUERATOR_API_KEY", key.path("key").asText());

    producer.ok("produce keyed a");
    consumer.run("produce keyed b").with(4);
    consumer.run("top").with(4);
    user.with("QUERATOR_API_KEY", "").run("queues").with(4);
    producer.run("work keyed -o json -- cat").with(4);
    user.ok("keys delete --dry-run", key.path("id").asText());

    assertThat(consumer.ok("work keyed -n 1 -o json -- cat").each("output")).containsExactly("a");
    assertThat(consumer.run("work keyed -e -o json -- cat").with(4).err()).contains("queue.stats");
    assertThat(consumer.ok("doctor").out()).contains("the key expires", "cluster\tunknown");
    user.ok("keys delete", key.path("id").asText());
    consumer.run("doctor").with(4);
  }

  @Test
  void createsAKeyThatProducesAndConsumesTheSameQueues() {
    user.ok("queues create two-way");
    String key = user.ok("keys create both --produce two-way --consume two-way").out();
    User both = user.with("QUERATOR_API_KEY", key);

    both.ok("produce two-way a");

    assertThat(both.ok("work two-way -n 1 -o json -- cat").each("output")).containsExactly("a");
    assertThat(user.run("keys create k --produce a --consume b").with(2).err())
        .contains("must name the same queues");
    assertThat(user.run("keys create k").with(2).err()).contains("--produce, --consume, or both");
  }

  @Test
  void printsTheAwsCredentialsOfAKey() {
    JsonNode made = user.ok("keys create sqs --produce none -o json").json();
    String key = made.path("key").asText();
    String id = made.path("aws_access_key_id").asText();

    assertThat(id).isEqualTo(AwsAccessKeyId.of(key).text());
    assertThat(user.ok("keys aws", key).out().lines())
        .containsExactly("export AWS_ACCESS_KEY_ID=" + id, "export AWS_SECRET_ACCESS_KEY=" + key);
    JsonNode current = user.with("QUERATOR_API_KEY", key).ok("keys aws -o json").json();
    assertThat(current.path("aws_access_key_id").asText()).isEqualTo(id);
    assertThat(current.path("aws_secret_access_key").asText()).isEqualTo(key);
    assertThat(user.ok("keys aws", "qtr-admin-" + "0".repeat(58)).err()).isEmpty();
    assertThat(user.ok("keys aws", "qtr-admin-" + "0".repeat(59)).err())
        .contains("more than 128 characters");
    assertThat(user.run("keys aws", key + ";date").with(2).err()).contains("not an API key");
    assertThat(user.with("QUERATOR_API_KEY", "").run("keys aws").with(2).err())
        .contains("there is no API key");
  }

  @Test
  void keepsTheKeyOfAContextToItsUrl(@TempDir Path own) throws IOException {
    User fresh = new User(Map.of("HOME", own.toString()));

    fresh
        .pipe(
            (KEY + "\r\n").getBytes(UTF_8),
            "context add prod --key-file - --use --url",
            server.uri())
        .with(0);

    fresh.ok("keys list");
    fresh.run("keys list --url", server.uri()).with(4);
    fresh.with("QUERATOR_API_KEY", "wrong").run("keys list").with(4);
    fresh.with("QUERATOR_API_KEY", "wrong").ok("keys list --context prod");
    assertThat(fresh.ok("context ls -o json").out()).contains("prod").doesNotContain(KEY);
    assertThat(Files.getPosixFilePermissions(own.resolve(".config/querator/contexts.properties")))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    assertThat(fresh.ok("context use -").err()).contains("using local");
    fresh.with("QUERATOR_CONTEXT", "prod").ok("keys list");
    fresh.ok("context rm prod");
    fresh.run("keys list --context prod").with(2);
  }

  @Test
  void goesRoundANodeThatIsAway() throws IOException {
    try (Socket deaf = new Socket()) {
      deaf.bind(new InetSocketAddress("127.0.0.1", 0));
      String away = "127.0.0.1:" + deaf.getLocalPort();

      for (String command : List.of("queues", "api queues.list")) {
        assertThat(user.run(command, "--url", away).with(5).err()).contains("no answer from");
        user.ok(command, "--url", away + "," + server.uri());
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "top --once, summary",
    "doctor, finding",
    "cluster status, leader",
    "api access.me, mode",
    "api /health, status",
    "api, call",
    "context, in_use"
  })
  void printsJsonAndNothingElse(String command, String field) {
    // the doctor objects to partitions that an earlier test has left on their way
    assertThat(user.run(command + " -o json").each(field)).isNotEmpty();
    assertThat(user.run(command + " -o ndjson").out().lines())
        .isNotEmpty()
        .allMatch(line -> Json.document(line).isPresent());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "explain absent -o json | 1 | does not exist",
        "api queue.stats {x} -o json | 1 | syntax error",
        "work absent -o json -- true | 1 | does not exist",
        "import q absent.json -o json | 1 | absent.json",
        "nonsense -o json | 2 | there is no sub-command",
        "items q --knd x --output=json | 2 | there is no option '--knd'",
        "items -ojson | 2 | QUEUE is missing",
        "items q --state gone -o json | 2 | one of waiting, leased, scheduled, retrying, dead",
        "produce q x --delay 5 -o json | 2 | --delay: '5' is not a time such as",
        "produce q x -H a_b=c -o json | 2 | the name of a header",
        "work q -o json grep -v x | 2 | write -- before the program",
        "work q -o json -- ./absent | 2 | cannot run './absent'",
        "bench -o json --batch 0 | 2 | --batch must be a number from 1",
        "work q -j 0 -o json -- true | 2 | --jobs must be a number from 1",
        "forward q -H Authorization:secret -o json | 2 | --header must be NAME=VALUE;",
        "push put q -o json | 2 | give either --to or --prefix",
        "push secret --tenant a -o json | 2 | to derive a tenant",
        "forward q --to nowhere -o json | 2 | --to must be like",
      })
  void printsErrorsAsJson(String command, int status, String message) {
    Ended ended = user.run(command).with(status);

    assertThat(ended.out()).isEmpty();
    JsonNode error =
        Json.document(ended.err().lines().toList().getLast()).orElseThrow().path("error");
    assertThat(error.path("message").asText()).contains(message);
    assertThat(error.path("exit_code").asInt()).isEqualTo(status);
  }
}
