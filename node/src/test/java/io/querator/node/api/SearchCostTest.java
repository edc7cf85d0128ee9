package io.querator.node.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.service.ServiceSettings;
import io.querator.service.storage.Storage;
import io.querator.storage.PartitionStore;
import io.querator.storage.memory.MemoryCatalogue;
import io.querator.storage.memory.MemoryPartitionStore;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// How many rows a node reads for all pages of a search in a queue with many blocked groups.
@Tag("slow")
final class SearchCostTest {
  private static final int BATCH = 1_000;

  private final AtomicInteger rowsRead = new AtomicInteger();

  @AutoClose
  private final TestNode node =
      new TestNode(
          ServiceSettings.DEFAULT,
          List.of(
              new Storage("default", counted(new MemoryPartitionStore(InstantSource.system())), 1)),
          new MemoryCatalogue());

  private PartitionStore counted(PartitionStore real) {
    return (PartitionStore)
        Proxy.newProxyInstance(
            PartitionStore.class.getClassLoader(),
            new Class<?>[] {PartitionStore.class},
            (_, method, arguments) -> {
              try {
                Object result = method.invoke(real, arguments);
                rowsRead.addAndGet(result instanceof List<?> rows ? rows.size() : 0);
                return result;
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  @Test
  void readsTenTimesTheRowsForTenTimesTheBlockedGroups() {
    String few = usedQueue();
    String many = usedQueue();
    failGroups(few, 1_000);
    failGroups(many, 10_000);

    int forFew = rowsFor(few, "retrying", 1_000);
    int forMany = rowsFor(many, "retrying", 10_000);

    assertThat(forMany).isLessThan(11 * forFew);
  }

  /// The scheduled rows come first, so a search for the next one would read to the partition's end.
  @Test
  void readsNoMoreForAPageIfManyItemsFollowIt() {
    String queue = usedQueue();
    fail(queue, 5_000, _ -> "{}");
    failGroups(queue, 5_000);

    assertThat(rowsFor(queue, "retrying", 10_000)).isLessThan(100 * 3_200);
  }

  @Test
  void readsNoBlockedGroupsToFindOtherItems() {
    String queue = usedQueue();
    failGroups(queue, 2_000);
    produce(queue, 0, 500, i -> i % 2 == 0 ? "{}" : "{'group':'other-%d'}".formatted(i));
    assertThat(node.lease(queue, 500, "1m").body().path("items")).hasSize(500);

    assertThat(rowsFor(queue, "leased", 500)).isLessThan(5 * 1_000);
  }

  /// Returns an empty queue that has low-water marks, below which a listing looks for leased rows.
  private String usedQueue() {
    String queue = node.queue("");
    produce(queue, 0, 2, i -> i == 0 ? "{}" : "{'group':'cleared'}");
    call("queue.clear", queue, "'queue':true");
    return queue;
  }

  private void failGroups(String queue, int count) {
    fail(queue, count, i -> "{'group':'g-%d'}".formatted(i));
  }

  private void fail(String queue, int count, IntFunction<String> item) {
    Instant later = Instant.now().plusSeconds(3_600);
    for (int from = 0; from < count; from += BATCH) {
      produce(queue, from, BATCH, item);
      for (int left = BATCH; left > 0; ) {
        List<String> ids = node.lease(queue, left, "1m").body().findValuesAsText("id");
        String items =
            ids.stream()
                .map(id -> "{'id':'%s','retry_at':'%s'}".formatted(id, later))
                .collect(Collectors.joining(","));
        call("queue.retry", queue, "'partition':0,'items':[" + items + "]");
        left -= ids.size();
      }
    }
  }

  private void produce(String queue, int from, int count, IntFunction<String> item) {
    String items =
        IntStream.range(from, from + count).mapToObj(item).collect(Collectors.joining(","));
    call("queue.produce", queue, "'request_timeout':'1m','items':[" + items + "]");
  }

  private int rowsFor(String queue, String state, int expected) {
    rowsRead.set(0);
    List<String> ids = new ArrayList<>();
    String from = "";
    do {
      JsonNode page =
          call("storage/items.search", queue, "'state':'%s','from':'%s'".formatted(state, from));
      ids.addAll(page.path("items").findValuesAsText("id"));
      from = page.path("next").asText();
    } while (!from.isEmpty());
    assertThat(ids.size()).isEqualTo(expected);
    assertThat(ids).isSorted().doesNotHaveDuplicates();
    return rowsRead.get();
  }

  private JsonNode call(String path, String queue, String fields) {
    TestNode.Answer answer =
        node.post("/v1/" + path, "{'queue_name':'%s',%s}".formatted(queue, fields));
    assertThat(answer.status()).as("%s", answer).isEqualTo(200);
    return answer.body();
  }
}
