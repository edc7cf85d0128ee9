package io.querator.node.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.client.push.WebhookSecret;
import io.querator.node.command.User.Ended;
import io.querator.node.contract.TestServer;
import io.querator.storage.TestDirectories;
import io.querator.storage.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `querator apply`, `querator definitions` and the setting `apply`, on a node with API keys.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ApplyIT {
  private static final String KEY = "qtr-admin-" + "0123456789".repeat(5);
  private static final String EVERYTHING =
      """
      topics:
        events:
          subscriptions:
            - {to: first, kinds: [a.*, b], since: 2099-01-01 08:00:00+01:00}
            - {to: hooks, name: no}
      queues:
        third:
        second: {dead_queue: third, expire_timeout: 7d}
        first:
          dead_queue: second
          partitions: 2
          keep: 1h
          failure_handlers: [{kind: order, final: yes}, {kind: mail, handler: bounce}]
          tags: {cost: "$${x}"}
          flow: {rate: 0.0005, tenants: [{name: a, weight: 2, paused: yes}, {max_leased: 3}]}
          schedules:
            leap:
              cron: 0 0 29 2 *
              item: {bytes: /w==, priority: 1, headers: {push-header-authorization: "${TOKEN}"}}
        hooks:
          count_retries: no
          retry_delay: 0s
          push:
            url: ${HOOK}/${TOKEN}?a=${TOKEN}
            secrets: ${SECRET}
            headers: {Authorization: "${TOKEN}"}
      """;

  private final String hook = "http://127.0.0.1:" + TestPorts.reserve();
  private final String secret = WebhookSecret.generate().text();
  private final Path home = TestDirectories.create("apply");

  @AutoClose
  private final TestServer server = start("--push-allow=public", "--queue-partitions-max=20");

  private final User admin = admin(server);

  ApplyIT() throws IOException {
    admin.ok("api namespaces.create", "{\"name\":\"small\",\"quota\":{\"queues\":2}}");
    admin.ok("queues put old");
  }

  private static TestServer start(String... flags) {
    return TestServer.onStorages(
        Stream.concat(Stream.of("--storage=memory", "--access-admin-key=" + KEY), Stream.of(flags))
            .toList());
  }

  private User admin(TestServer node) {
    return User.of(node.uri(), home)
        .with("QUERATOR_API_KEY", KEY)
        .with("HOOK", hook)
        .with("TOKEN", "hush")
        .with("SECRET", secret);
  }

  private User userWith(String permissions) {
    String request = "{\"permissions\":[\"%s\"]}".formatted(permissions.replace(" ", "\",\""));
    return admin.with(
        "QUERATOR_API_KEY", admin.ok("api apikeys.create", request).json().path("key").asText());
  }

  private static Ended apply(User user, String file, Object... options) {
    return user.pipe(file.getBytes(UTF_8), "apply -", options);
  }

  @Test
  void printsDefinitionsThatRoundTripWithoutSecrets() {
    try (TestServer one = start("--push-allow=127.0.0.1/32");
        TestServer other = start("--push-allow=127.0.0.1/32")) {
      User user = admin(one);
      assertThat(apply(user, EVERYTHING, "--dry-run").with(0).out())
          .endsWith("11 to create, 0 to update, 0 unchanged\n");
      assertThat(user.ok("definitions").out()).isEqualTo("queues: {}\n");
      assertThat(apply(user, EVERYTHING).with(0).out())
          .endsWith("11 created, 0 updated, 0 unchanged\n");
      user.ok("schedules pause first leap");
      assertThat(apply(user, EVERYTHING).with(0).out())
          .isEqualTo("0 created, 0 updated, 9 unchanged\n");

      String printed = user.ok("definitions").out();
      assertThat(printed).doesNotContain("hush", "whsec");
      for (String file : List.of(printed, user.ok("definitions --show-paths -o json").out())) {
        assertThat(apply(user, file).with(0).out())
            .isEqualTo("0 created, 0 updated, 11 unchanged\n");
      }
      assertThat(apply(user.with("PUSH_HOOKS_URL", hook), printed).with(1).err())
          .contains("needs their real values");
      assertThat(apply(admin(other), printed).with(1).err()).contains("2 mistakes");

      User copier =
          admin(other)
              .with("PUSH_HOOKS_URL", hook + "/a?b")
              .with("PUSH_HOOKS_AUTHORIZATION", "a")
              .with("PUSH_FIRST_LEAP_PUSH_HEADER_AUTHORIZATION", "a");
      assertThat(apply(copier, printed).with(0).err())
          .contains("secret is not shown")
          .doesNotContain("whsec");
      assertThat(copier.ok("definitions").out()).isEqualTo(printed);

      User rotating = user.with("TOKEN", "hush2").with("SECRET", WebhookSecret.generate().text());
      String changed =
          EVERYTHING
              .replace("weight: 2", "weight: 4")
              .replace("a.*, b", "c")
              .replace("0 0 29", "5 0 29");
      assertThat(apply(rotating, changed).with(0).out())
          .contains(
              "flow.tenants[a].weight: 2.0 -> 4.0",
              "kinds: [a.*, b] -> [c]",
              "-> 5 0 29 2 *",
              "url: changed",
              " headers: changed",
              "secrets: changed")
          .doesNotContain("hush", "whsec");
      assertThat(apply(rotating, "queues: {first: , hooks: }").with(0).out())
          .startsWith("0 created, 0 updated");
      assertThat(apply(rotating, changed, "-o", "json").each("result")).containsOnly("unchanged");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"_system", "small"})
  void restoresADeadLetterQueueThatKeepsItsOwnDeadItems(String namespace) {
    admin.ok(
        "api queues.create",
        "{\"queue_name\":\"failed\",\"namespace\":\"%s\",\"lease_timeout\":\"2m\",\"expire_timeout\":\"720h\",\"requested_partitions\":1}"
            .formatted(namespace));
    apply(admin, "queues: {jobs: {dead_queue: failed}}").with(0);
    String printed = admin.ok("definitions failed jobs").out();
    assertThat(printed).containsOnlyOnce("dead_queue").contains("876000h");
    deleteJobsAndFailed();

    assertThat(apply(admin, printed).with(0).out()).endsWith("2 created, 0 updated, 0 unchanged\n");

    assertThat(admin.ok("definitions failed jobs").out()).isEqualTo(printed);
    assertThat(apply(admin, printed).with(0).out()).startsWith("0 created, 0 updated");
    deleteJobsAndFailed();
  }

  private void deleteJobsAndFailed() {
    admin.ok("api queues.delete", "{\"queue_name\":\"jobs\"}");
    admin.ok("api queues.delete", "{\"queue_name\":\"failed\"}");
  }

  @Test
  void hidesThePushUrlOfASchedule() {
    String file =
        """
        queues:
          hooks:
            push: {prefixes: "${HOOK}/"}
            schedules:
              leap:
                cron: 0 0 29 2 *
                item: {tenant: a, headers: {push-url: "${HOOK}/${TOKEN}"}}
        """;
    try (TestServer node = start("--push-allow=127.0.0.1/32")) {
      User user = admin(node);
      apply(user, file).with(0);
      assertThat(apply(user.with("TOKEN", "hush2"), file).with(0).out())
          .contains("item.headers: changed")
          .doesNotContain("hush");

      String printed = user.ok("definitions").out();
      assertThat(printed).doesNotContain("hush");
      assertThat(apply(user, printed).with(0).out()).startsWith("0 created, 0 updated");
      assertThat(apply(user, printed.replace("0 0 29", "5 0 29")).with(1).err())
          .contains("needs their real values");
      assertThat(
              apply(user.with("HOOK", hook + "/other"), file.replace("${HOOK}/${TOKEN}", "..."))
                  .with(1)
                  .err())
          .contains("push-url")
          .doesNotContain("hush");
    }
  }

  @Test
  void hidesTheCredentialsInTheHeadersOfASchedule() {
    String file =
        """
        queues:
          jobs:
            schedules:
              leap:
                cron: 0 0 29 2 *
                item: {headers: {authorization: "${TOKEN}", author: ann}}
        """;
    try (TestServer node = start()) {
      User user = admin(node);
      apply(user.with("TOKEN", "hush1"), file).with(0);
      assertThat(apply(user.with("TOKEN", "hush2"), file).with(0).out())
          .contains("item.headers: changed")
          .doesNotContain("hush");

      String printed = user.ok("definitions").out();
      assertThat(printed).contains("author: ann").doesNotContain("hush");
      User withToken = user.with("SCHEDULE_JOBS_LEAP_AUTHORIZATION", "hush2");
      assertThat(apply(withToken, printed).with(0).out()).startsWith("0 created, 0 updated");
    }
  }

  /// In each file, `;` is a line break.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "b:;  schedules:;    s:;      note: a;      cron: 61 * * * *|cron is invalid",
        "b:;  schedules:;    s:;      every: 1h;      item:;        priority: 9|priority is invalid",
        "b:;  schedules: {s: {every: 1h}};  max_attempts: 70000|greater than 65536",
        "b:;  lease_timeout: 30|lease timeout is invalid",
        "b:;  flow:;    tenants:;    - {name: a, weight: 1};    - name: b;      weight: -1|weight must be",
        "b: {partitions: 9};c:;  partitions: 9|too many partitions",
        "b: {namespace: small};c: {namespace: small}|too many queues",
        "b:;  namespace: none|namespace does not exist",
        "old:;  namespace: small|cannot move",
        "old:;  lease_timeout: 40d|too long",
        "b:;  dead_queue: typo|dead_queue does not exist",
        "b:;  push:;    url: ${HOOK}|is not allowed",
        "b:;  subscriptions:;  - to: good|keeps nothing",
        "b:;  keep: 1h;  subscriptions:;  - name: a;    to: typo|no such queue"
      })
  void namesTheLastLineAndChangesNothing(String queues, String problem) {
    assertRefused(admin, "queues:\n  good:\n  " + queues.replace(";", "\n  "), 1, problem);
  }

  private void assertRefused(User user, String file, int status, String problem) {
    String before = admin.ok("definitions").out();

    assertThat(apply(user, file).with(status).err())
        .contains("stdin:" + file.lines().count() + ": ", problem)
        .containsOnlyOnce("stdin:");
    assertThat(admin.ok("definitions").out()).isEqualTo(before);
  }

  @Test
  void refusesToTurnAQueueIntoATopic() {
    assertRefused(admin, "topics:\n  good:\n  old:", 1, "cannot become one");
  }

  @Test
  void countsTheSchedulesOfTheWholeFile() {
    String schedules =
        IntStream.rangeClosed(0, 1000)
            .mapToObj("      s%d: {every: 1h}\n"::formatted)
            .collect(Collectors.joining());

    assertRefused(admin, "queues:\n  good:\n    schedules:\n" + schedules, 1, "1000 schedules");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "queue.create|old: {max_attempts: 1}|queue.update",
        "queue.create queue.update|b: {schedules: {s: {every: 1h}}}|queue.produce",
        "queue.create queue.update|b: {push: {url: a}}|queue.lease",
        "queue.create queue.lease|b: {keep: 1h, subscriptions: {to: good}}|queue.produce"
      })
  void namesAMissingPermission(String permissions, String queue, String missing) {
    assertRefused(
        userWith(permissions), "queues:\n  good:\n  " + queue, 4, "the permission " + missing);
  }

  @Test
  void showsOldValuesOnlyToAKeyThatMayReadThem() {
    assertThat(
            apply(
                    userWith("queue.create queue.update"),
                    "queues: {old: {max_attempts: 1}}",
                    "--dry-run")
                .out())
        .isEqualTo("~ queue old\n0 to create, 1 to update, 0 unchanged\n");
  }

  @Test
  void asksBeforeASettingDeletesItems() {
    try (TestServer node = start()) {
      User user = admin(node);
      apply(user, "queues: {jobs: {keep: 3000d}}").with(0);
      user.ok("produce jobs x");
      user.ok("work jobs -n 1 -- true");
      apply(user, "queues: {jobs: {keep: 2000d}}").with(0); // This deletes nothing yet.
      String before = user.ok("definitions").out();
      String lower = "queues: {jobs: {keep: 0s, dead_queue: ''}}";

      apply(user, lower, "--dry-run").with(0);
      assertThat(apply(user, lower).with(2).err())
          .contains("would delete 1 kept item of jobs", "instead of moving them to jobs-dead");
      assertThat(user.ok("definitions").out()).isEqualTo(before);

      assertThat(apply(user, lower, "--yes").with(0).out()).contains("1 updated");
    }
  }

  @Test
  void asksIfTheKeyCannotReadTheCurrentSettings() {
    User writer = userWith("queue.create queue.update");

    assertThat(writer.run("queues put old --keep 1h").with(2).err())
        .contains("kept items of old", "cannot read");
    assertThat(writer.run("queues put old --no-dead-queue").with(2).err())
        .contains("dead items of old");
    assertThat(apply(writer, "queues: {old: {keep: 1h}}").with(2).err()).contains("cannot read");
  }

  @Test
  void appliesTheExampleOfTheReference() throws IOException {
    String example =
        Files.readString(Path.of("../../docs/reference/definitions.md")).split("```(yaml)?", -1)[1];
    try (TestServer node = start("--push-allow=127.0.0.1/32")) {
      assertThat(
              apply(admin(node), example.replace("HOOK_URL", "HOOK").replace("HOOK_", ""))
                  .with(0)
                  .out())
          .contains("3 created");
    }
  }

  @Test
  void doesNotStartWithAMistakeInTheFile() throws IOException {
    Path file =
        Files.writeString(home.resolve("wrong.yaml"), "queues:\n  a:\n    max_attempts: -1");

    assertThatThrownBy(() -> start("--apply=" + file).close())
        .hasMessageContaining(file + ":3: queue a: max attempts");
  }

  @Test
  void showsEveryWarningInADryRun() {
    String before =
        "queues: {mail: {keep: 1h}, hooks: }\ntopics: {events: {subscriptions: [{to: mail, kinds: paid}, {to: hooks}]}}";
    String after =
        """
        topics:
          events:
            subscriptions:
              - to: mail
                kinds: sent
              - {to: hooks, until: 2020-01-01T00:00:00Z}
        queues:
          mail:
            subscriptions: {to: new}
          new:
            keep: 1h
            subscriptions: {to: mail}
            schedules: {s: {every: 24h}}
          hooks:
            push:
              url: ${HOOK}
            reference: $TOKEN
        """;
    try (TestServer node = start("--push-allow=127.0.0.1/32")) {
      User user = admin(node);
      assertThat(apply(user, before).with(0).err()).isEmpty();

      Ended plan = apply(user, after, "--dry-run").with(0);

      assertThat(plan.out()).contains("kinds: [paid] -> [sent]");
      assertThat(plan.err())
          .contains(
              "now has only [sent]",
              "stdin:6: subscription events/hooks: ",
              "copies no new items",
              "part of a loop",
              "secret is not shown",
              "stdin:17: reference has a placeholder like $NAME");
      assertThat(apply(user, after, "--dry-run", "-o", "json").json().path("warnings"))
          .hasSameSizeAs(plan.err().lines().toList());
      assertThat(apply(user, after).with(0).err()).isEqualTo(plan.err());
    }
  }

  @Test
  void namesTheNamespaceInWhichAKeyLacksThePermission() {
    String request = "{\"namespace_scope\":\"small\",\"permissions\":[\"queue.create\"]}";
    User team =
        admin.with(
            "QUERATOR_API_KEY",
            admin.ok("api apikeys.create", request).json().path("key").asText());

    assertRefused(team, "queues:\n  ours:", 4, "the namespace '_system', which is the default");
    assertRefused(team, "queues:\n  ours: {namespace: smal}", 4, "the namespace 'smal'");
    assertThat(team.pipe(new byte[0], "queues put ours").with(4).err())
        .contains("the namespace '_system'");
    apply(team, "queues: {ours: {namespace: small}}", "--dry-run").with(0);
  }
}
