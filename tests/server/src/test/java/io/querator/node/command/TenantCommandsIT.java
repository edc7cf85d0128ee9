package io.querator.node.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.client.Call;
import io.querator.client.message.FoundItem;
import io.querator.client.message.StorageItemsSearchRequest;
import io.querator.client.message.StorageItemsSearchResponse;
import io.querator.node.contract.TestServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `history --tenant` and `erase`, on a node that wants keys. Each test has its own namespace.
@Tag("long")
final class TenantCommandsIT {
  private static final String KEY = "qtr-admin-" + "k".repeat(43);

  @TempDir private static Path home;

  @AutoClose
  private static final TestServer server =
      TestServer.onStorages(List.of("--storage=memory", "--access-admin-key=" + KEY));

  private final User user = User.of(server.uri(), home).with("QUERATOR_API_KEY", KEY);
  private final String namespace = "n" + UUID.randomUUID().toString().substring(0, 8);
  private final String erase = "erase --tenant acme -o json --namespace " + namespace;
  private final String jobs;
  private final String parts;

  @AutoClose private final Interceptor calls = new Interceptor(server.uri());

  TenantCommandsIT() throws IOException {
    api("namespaces.create", "'name':'%s'", namespace);
    jobs = queue("jobs");
    parts = queue("parts");
  }

  private String queue(String name) {
    user.ok("queues put --keep 1h --lease-timeout 1h --namespace", namespace, namespace + name);
    return namespace + name;
  }

  private JsonNode api(String call, String fields, Object... values) {
    return user.ok("api", call, ("{" + fields.formatted(values) + "}").replace('\'', '"')).json();
  }

  private String lease(String queue) {
    return api(
            "queue.lease",
            "'queue_name':'%s','client_id':'w','batch_size':1,'request_timeout':'1m'",
            queue)
        .at("/items/0/id")
        .asText();
  }

  private String start(String tenant, String reference) {
    user.ok("produce --kind job", jobs, "x", "--tenant", tenant, "--reference", reference);
    return lease(jobs);
  }

  private void complete(String queue, String id) {
    api("queue.complete", "'queue_name':'%s','ids':['%s'],'request_timeout':'1m'", queue, id);
  }

  private void reject(String queue, String id) {
    int before = user.items(queue + "-dead", "id").size();
    api("queue.retry", "'queue_name':'%s','items':[{'id':'%s','dead':true}]", queue, id);
    await().until(() -> user.items(queue + "-dead", "id").size() > before);
  }

  /// @param tenants one for each part
  private void split(String queue, String id, String to, String... tenants) {
    api(
        "queue.split",
        "'queue_name':'%s','id':'%s','request_timeout':'1m','parts':[%s]",
        queue,
        id,
        Stream.of(tenants)
            .map(tenant ->
                "{'queue_name':'%s','tenant':'%s','kind':'job','reference':'part'}"
                    .formatted(to, tenant))
            .collect(Collectors.joining(",")));
    awaitSent(queue);
  }

  private void awaitSent(String queue) {
    await()
        .until(() -> user.ok("explain -o json", queue).json().at("/figures/outgoing").asInt() == 0);
  }

  /// The references of all unfinished, dead and kept items of the queues.
  private List<String> stored(String... queues) {
    return Stream.of(queues)
        .flatMap(
            queue -> Stream.of("items " + queue, "items " + queue + "-dead", "history " + queue))
        .flatMap(command -> user.ok(command + " -o json").each("reference").stream())
        .toList();
  }

  private User withKey(User base, String fields) {
    return base.with(
        "QUERATOR_API_KEY",
        api("apikeys.create", "'name':'%s',%s", UUID.randomUUID(), fields).path("key").asText());
  }

  /// @param seesAncestors false to see all items as if they were stored without `ancestor_tenant`
  private User eraser(boolean seesAncestors) {
    if (!seesAncestors) {
      calls.afterEach(
          Call.STORAGE_ITEMS_SEARCH,
          (request, response) -> {
            var page = StorageItemsSearchResponse.parseFrom(response).toBuilder();
            if (!StorageItemsSearchRequest.parseFrom(request).getAncestorTenant().isEmpty()) {
              page.clearItems();
            }
            page.getItemsBuilderList().forEach(FoundItem.Builder::clearAncestorTenant);
            return page.build().toByteArray();
          });
    }
    return User.of(calls.uri(), home).with("QUERATOR_API_KEY", KEY);
  }

  /// Completes a leased job with one follow-up for each reference.
  private void then(String queue, String id, String to, String tenant, String... references) {
    api(
        "queue.complete",
        "'queue_name':'%s','request_timeout':'1m','done':[{'id':'%s','then':[%s]}]",
        queue,
        id,
        Stream.of(references)
            .map(reference ->
                "{'queue_name':'%s','tenant':'%s','kind':'job','reference':'%s'}"
                    .formatted(to, tenant, reference))
            .collect(Collectors.joining(",")));
    awaitSent(queue);
  }

  @Test
  void erasesFollowUpsInEveryStateAfterTheirAncestorsAreGone() {
    String mails = queue("mails");
    String copies = queue("copies");
    user.ok("queues edit --yes --keep 0s", jobs);
    user.ok("queues edit --yes --keep 0s", parts);
    user.ok("subscriptions put", mails, "--to", copies);
    api(
        "queues.put",
        "'queue_name':'%s','failure_handlers':[{'kind':'job','handler':'undo'}]",
        mails);
    then(jobs, start("acme", "order"), parts, "", "invoice");
    then(parts, lease(parts), mails, "", "kept", "dead", "retried", "leased", "waiting");
    complete(mails, lease(mails));
    reject(mails, lease(mails));
    api("queue.retry", "'queue_name':'%s','items':[{'id':'%s','delay':'1h'}]", mails, lease(mails));
    lease(mails);
    then(jobs, start("acme", "gift"), parts, "globex", "handed over");
    then(parts, lease(parts), mails, "", "of globex");
    user.ok("produce --reference plain", mails, "x");
    await().until(() -> user.items(copies, "reference"), List.of("kept")::equals);

    long planned = user.ok(erase + " --dry-run").json().path("items").asLong();
    long erased = user.ok(erase + " --yes").json().path("items").asLong();

    assertThat(stored(jobs, parts, mails, copies)).containsExactly("of globex", "plain");
    // The five follow-ups, the copy, the dead letter and the failure handler's job.
    assertThat(List.of(planned, erased)).containsOnly(8L);
  }

  @Test
  void doesNotTreatAFollowUpAsItsAncestorsTenantOtherwise() {
    user.ok("queues pause --tenant acme", parts);
    then(jobs, start("acme", "order"), parts, "", "invoice");
    user.ok("queues clear --yes --tenant acme", parts);

    assertThat(user.ok("items -o json", parts).each("tenant")).containsExactly("");
    complete(parts, lease(parts));
    assertThat(user.ok("history -o json", parts).each("reference")).containsExactly("invoice");
    assertThat(user.ok("history -o json --tenant acme", parts).each("reference")).isEmpty();
  }

  @Test
  void listsTheHistoryOfATenantNewestFirst() {
    complete(jobs, start("acme", "first"));
    complete(jobs, start("globex", "other"));
    reject(jobs, start("acme", "second"));
    complete(jobs, start("acme", "third"));
    String history = "history -o json --tenant acme " + jobs;

    assertThat(user.ok(history).each("reference")).containsExactly("third", "second", "first");
    assertThat(user.ok(history + " --state completed -n 1 --since 1h").each("reference"))
        .containsExactly("third");
    assertThat(user.ok(history + " --until 1h").each("reference")).isEmpty();

    user.ok("redrive", jobs + "-dead");
    assertThat(user.ok(history + " --state dead").each("reference")).isEmpty();
  }

  @Test
  void erasesTheJobsOfOneTenantInEveryState() {
    String completed = start("acme", "completed");
    api(
        "queue.checkpoint",
        "'queue_name':'%s','id':'%s','name':'step','value':'1'",
        jobs,
        completed);
    complete(jobs, completed);
    reject(jobs, start("acme", "dead"));
    reject(jobs, start("globex", "other"));
    start("acme", "leased");
    user.ok("produce --tenant acme --delay 1h", jobs, "x");
    user.pipe("x\n".repeat(1_001).getBytes(UTF_8), "produce --tenant acme", jobs);
    user.ok("produce --reference plain", jobs, "x");

    JsonNode plan = user.ok(erase + " --dry-run").json();
    assertThat(user.run(erase).with(2).err()).contains("would erase 1006 items", "--yes");
    User.Ended erased = user.ok(erase + " --yes");

    assertThat(plan.path("queues").toString().replace('"', '\''))
        .isEqualTo(
            "[{'queue_name':'%1$s','unfinished':1002,'leased':1,'dead_letters':0,'kept':2},"
                + "{'queue_name':'%1$s-dead','unfinished':0,'leased':0,'dead_letters':1,'kept':0}]",
            jobs);
    assertThat(erased.json().path("queues")).isEqualTo(plan.path("queues"));
    assertThat(erased.json().path("not_checked").toString()).contains("workers", "backups");
    assertThat(erased.err()).contains("erasing in " + jobs);
    assertThat(stored(jobs)).containsExactlyInAnyOrder("plain", "other", "other");
    user.run("checkpoints", jobs, completed).with(1);
    assertThat(user.ok(erase + " --yes").json().path("items").asInt()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void erasesThePartsAtEveryDepthWithoutLettingAParentRun(boolean seesAncestors) {
    User eraser = eraser(seesAncestors);
    String leaves = queue("leaves");
    split(jobs, start("globex", "other"), leaves, "");
    complete(leaves, lease(leaves));
    complete(jobs, lease(jobs));
    split(jobs, start("acme", "ended"), leaves, "");
    complete(leaves, lease(leaves));
    complete(jobs, lease(jobs));
    split(jobs, start("acme", "waits"), parts, "", "", "", "");
    reject(parts, lease(parts));
    complete(parts, lease(parts));
    split(parts, lease(parts), leaves, "", "acme");
    User.Running worker = user.start("work " + jobs + " -- echo has run");

    long planned = eraser.ok(erase + " --dry-run").json().path("items").asLong();
    long erased = eraser.ok(erase + " --yes").json().path("items").asLong();

    assertThat(worker.stop().out()).isEmpty();
    assertThat(List.of(planned, erased)).containsOnly(10L);
    assertThat(stored(jobs, parts, leaves)).containsExactly("other", "part");
  }

  @Test
  void runsNoFailureHandlerAndFindsTheRecordThatOneRetains() {
    api(
        "queues.put",
        "'queue_name':'%s','keep':'1ms','failure_handlers':[{'kind':'job','handler':'undo'}]",
        jobs);
    reject(jobs, start("acme", "failed"));
    lease(jobs);
    complete(jobs, start("globex", "later"));
    await()
        .until(() -> user.ok("history -o json", jobs).each("reference"), List.of("failed")::equals);
    start("acme", "leased");
    user.ok("produce --tenant acme", jobs, "x");

    assertThat(user.ok("history --tenant acme -o json", jobs).each("reference"))
        .containsExactly("failed");
    user.ok(erase + " --yes");

    assertThat(stored(jobs)).isEmpty();
  }

  @Test
  void keepsAParentUntilItsPartsCanBeErased() {
    split(jobs, start("acme", "parent"), parts, "");
    complete(parts, lease(parts));
    complete(jobs, lease(jobs));

    JsonNode refused =
        withKey(eraser(false), "'permissions':['queue.stats']")
            .run(erase + " --yes")
            .with(3)
            .json();

    assertThat(refused.path("not_erased").toString())
        .contains(parts, "queue.clear", "the jobs that have parts stay");
    assertThat(user.ok(erase + " --yes").json().path("items").asInt()).isEqualTo(2);
  }

  @Test
  void namesWhatItCannotReach() {
    String outside = "outside-" + namespace;
    user.ok("queues put", outside);
    split(jobs, start("acme", "parent"), outside, "");
    split(jobs, start("acme", "parent"), parts, "globex");
    api(
        "schedules.put",
        "'queue_name':'%s','name':'nightly','cron':'0 0 1 1 *','item':{'tenant':'acme'}",
        jobs);
    user.ok("subscriptions put", jobs, "--to", outside);

    User limited = withKey(user, "'permissions':['queue.*'],'queues':['" + namespace + "*']");
    JsonNode report = limited.run(erase + " --yes").with(3).json();

    assertThat(report.path("not_erased").toString())
        .contains("parts in " + outside, "another tenant", "the schedule nightly");
    assertThat(report.path("not_checked").toString())
        .contains(
            "copies from " + jobs + " in " + outside,
            "the queues that are hidden",
            "other namespaces");
    assertThat(stored(jobs, parts, outside)).containsExactly("parent", "part", "part");
    assertThat(user.run(erase + " --yes").with(3).out()).contains("parts in " + outside);
  }

  @Test
  void keepsAParentWhosePartsHaveNotBeenSent() {
    api("queue.pause", "'queue_name':'%s','produce':true", parts);
    api(
        "queue.split",
        "'queue_name':'%s','id':'%s','request_timeout':'1m','parts':[{'queue_name':'%s'}]",
        jobs,
        start("acme", "parent"),
        parts);

    assertThat(user.run(erase + " --yes").with(3).out()).contains("outgoing items");
    assertThat(stored(jobs, parts)).containsExactly("parent");

    api("queue.resume", "'queue_name':'%s'", parts);
    awaitSent(jobs);
    user.ok(erase + " --yes");
    assertThat(stored(jobs, parts)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void erasesARedrivenPartAndTheHandlersJobsAndCopiesOfParts(boolean seesAncestors) {
    User eraser = eraser(seesAncestors);
    String copies = queue("copies");
    user.ok("subscriptions put", parts, "--to", copies);
    api(
        "queues.put",
        "'queue_name':'%s','failure_handlers':[{'kind':'job','handler':'undo'}]",
        parts);
    user.ok("produce --reference plain", parts, "x");
    complete(parts, lease(parts));
    split(jobs, start("acme", "parent"), parts, "", "", "");
    List<String> ids = List.of(lease(parts), lease(parts), lease(parts));
    complete(parts, ids.get(0));
    reject(parts, ids.get(1));
    complete(parts, lease(parts)); // The handler's job, for which a redrive waits.
    user.ok("redrive", parts + "-dead");
    await().until(() -> user.items(parts + "-dead", "id").isEmpty());
    reject(parts, ids.get(2));
    await()
        .untilAsserted(() -> {
          assertThat(user.items(parts, "reference")).containsExactly("part", "part");
          assertThat(user.items(copies, "reference"))
              .containsExactlyInAnyOrder("plain", "part", "part");
        });
    awaitSent(parts);

    long planned = eraser.ok(erase + " --dry-run").json().path("items").asLong();

    assertThat(eraser.ok(erase + " --yes").json().path("items").asLong()).isEqualTo(planned);
    assertThat(stored(jobs, parts, copies)).containsExactly("plain", "plain");
  }

  @Test
  void refusesNamesThatWouldSelectEverythingOrNothing() {
    user.run("erase --yes --tenant", "").with(2);
    user.run("erase --yes --tenant acme --namespace", "").with(2);
    user.run("history", jobs, "--tenant", "").with(2);
    assertThat(user.run("erase --yes --tenant acme --namespace typo").with(1).err())
        .contains("--namespace");
    assertThat(
            user.run("erase --yes --namespace", namespace, "--tenant", "t".repeat(501))
                .with(1)
                .err())
        .contains("tenant is invalid");
  }
}
