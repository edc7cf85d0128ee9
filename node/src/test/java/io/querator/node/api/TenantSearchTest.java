package io.querator.node.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.service.ServiceSettings;
import io.querator.service.storage.Storage;
import io.querator.storage.Batch;
import io.querator.storage.PartitionStore;
import io.querator.storage.memory.MemoryCatalogue;
import io.querator.storage.memory.MemoryPartitionStore;
import io.querator.storage.state.KeptTenantRecord;
import io.querator.storage.state.StateChanges;
import io.querator.storage.state.StateEntry;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// How many rows and keys a node reads to list the kept jobs of one tenant.
@Tag("slow")
final class TenantSearchTest {
  private static final int OTHERS = 2_000;

  private final AtomicInteger rowsRead = new AtomicInteger();
  private final PartitionStore store = watched(new MemoryPartitionStore(InstantSource.system()));

  /// Whether commits omit the tenants' keys and the summary's fields, as version 0.4.0 does.
  private volatile boolean isOlder;

  @AutoClose
  private final TestNode node =
      new TestNode(
          ServiceSettings.DEFAULT,
          List.of(new Storage("default", store, 1)),
          new MemoryCatalogue());

  private final String queue = node.queue("'keep':'1h'");

  private PartitionStore watched(PartitionStore real) {
    return (PartitionStore)
        Proxy.newProxyInstance(
            PartitionStore.class.getClassLoader(),
            new Class<?>[] {PartitionStore.class},
            (_, method, arguments) -> {
              if (method.getName().equals("commit")) {
                return real.commit(
                    ((List<?>) arguments[0])
                        .stream().map(Batch.class::cast).map(this::asWritten).toList());
              }
              try {
                Object result = method.invoke(real, arguments);
                rowsRead.addAndGet(
                    result instanceof Map<?, ?> rows
                        ? rows.size()
                        : result instanceof List<?> rows ? rows.size() : 0);
                return result;
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  private Batch asWritten(Batch batch) {
    if (!isOlder) {
      return batch;
    }
    List<StateEntry> puts =
        batch.state().puts().stream()
            .map(entry ->
                new StateEntry(
                    entry.key(),
                    new String(entry.value(), UTF_8)
                        .replaceAll(",\"(indexed_from|tenant_keys)\":\\w+", "")
                        .getBytes(UTF_8)))
            .toList();
    return new Batch(
        batch.partition(),
        batch.token(),
        batch.items(),
        batch.moves(),
        batch.removed(),
        batch.leases(),
        batch.endedLeases(),
        batch.keys().stream().filter(key -> !KeptTenantRecord.is(key)).toList(),
        batch.removedKeys(),
        batch.lowWater(),
        new StateChanges(puts, batch.state().deletes()),
        batch.workBytes(),
        batch.movedBytes());
  }

  private JsonNode call(String path, String fields) {
    TestNode.Answer answer =
        node.postWith(
            "/v1/" + path,
            "{'queue_name':'%s'%s}".formatted(queue, fields),
            "Accept",
            "application/json");
    assertThat(answer.status()).as("%s", answer).isEqualTo(200);
    return answer.body();
  }

  private void complete(String tenant, int count, String reference) {
    String item = "{'tenant':'%s','reference':'%s'}".formatted(tenant, reference);
    call(
        "queue.produce",
        ",'request_timeout':'1m','items':[%s]"
            .formatted(String.join(",", Collections.nCopies(count, item))));
    for (int left = count; left > 0; ) {
      List<String> ids = node.lease(queue, left, "1m").body().findValuesAsText("id");
      assertThat(node.complete(queue, 0, ids.toArray(String[]::new)).status()).isEqualTo(200);
      left -= ids.size();
    }
  }

  private void fill() {
    complete("acme", 1, "first");
    complete("globex", OTHERS / 2, "other");
    complete("acme", 1, "second");
    complete("globex", OTHERS / 2, "other");
  }

  private List<String> list(String fields) {
    List<String> references = new ArrayList<>();
    String from = "";
    do {
      JsonNode page =
          call(
              "storage/items.search",
              ",'state':'kept','sort':'newest','paged':true,'from':'%s',%s"
                  .formatted(from, fields));
      references.addAll(page.path("items").findValuesAsText("reference"));
      from = page.path("next").asText();
    } while (!from.isEmpty());
    return references;
  }

  private int rowsFor(String fields, String... expected) {
    rowsRead.set(0);
    assertThat(list(fields)).containsExactly(expected);
    return rowsRead.get();
  }

  @Test
  void readsOnlyTheKeptDescendantsOfTheTenant() {
    call("queue.produce", ",'request_timeout':'1m','items':[{'tenant':'acme','reference':'job'}]");
    call(
        "queue.complete",
        ",'request_timeout':'1m','done':[{'id':'%s','then':[{'reference':'follow-up'}]}]"
            .formatted(node.lease(queue, 1, "1m").body().findValue("id").asText()));
    node.complete(queue, 0, node.lease(queue, 1, "1m").body().findValue("id").asText());
    complete("", OTHERS / 2, "other");

    assertThat(rowsFor("'ancestor_tenant':'acme'", "follow-up")).isLessThan(20);
    assertThat(rowsFor("'tenant':'acme'", "job")).isLessThan(20);
    assertThat(rowsFor("'ancestor_tenant':'globex'")).isLessThan(20);
  }

  @Test
  void readsOnlyTheJobsOfTheTenantAndTheOutcome() {
    fill();

    assertThat(rowsFor("'tenant':'acme'", "second", "first")).isLessThan(20);
    assertThat(rowsFor("'tenant':'acme','limit':1,'newer_than':'1m'", "second", "first"))
        .isLessThan(30);
    assertThat(rowsFor("'tenant':'globex','outcome':'dead'")).isLessThan(20);
    assertThat(rowsFor("'tenant':'globex','older_than':'1m'")).isLessThan(20);
  }

  @Test
  void listsTheJobsOfAnOlderVersionBeforeAndAfterTheyAreIndexed() {
    isOlder = true;
    fill();
    call("queue.reload", "");
    isOlder = false;

    assertThat(rowsFor("'tenant':'acme','limit':1", "second", "first")).isGreaterThan(OTHERS);
    complete("acme", 1, "third");

    await().until(() -> rowsFor("'tenant':'acme'", "third", "second", "first") < 20);
  }
}
