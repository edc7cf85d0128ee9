package io.querator.node.api;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.service.ServiceSettings;
import io.querator.service.storage.Storage;
import io.querator.storage.PartitionStore;
import io.querator.storage.memory.MemoryCatalogue;
import io.querator.storage.memory.MemoryPartitionStore;
import java.lang.reflect.Proxy;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Counts the reads and commits that a request waits for. Each is a round trip to the database.
class RoundTripsTest {
  private static final Set<String> LOCAL =
      Set.of("limits", "server", "setupRisks", "hashCode", "equals");
  private static final int REQUESTS = 21;

  private final List<String> calls = new CopyOnWriteArrayList<>();

  @AutoClose
  private final TestNode node =
      new TestNode(
          ServiceSettings.DEFAULT,
          List.of(new Storage("default", recordingStore(), 1)),
          new MemoryCatalogue());

  /// The first checkpoint of a partition takes one more read, because no job is cached until then.
  @BeforeEach
  void useCheckpoints() {
    call("queues.put", "'keep':'1h'");
    step(running(), "first use");
  }

  @Test
  void theFirstAndTheSecondStepAreOneCommitEach() {
    assertCalls(
        () -> {
          String id = running();
          return Stream.concat(step(id, "first").stream(), step(id, "second").stream()).toList();
        },
        "commit",
        "commit");
  }

  @Test
  void theStepsOfABatchShareOneCommit() {
    String entry = "{'queue_name':'q','id':'%s','name':'a'}";
    assertCalls(
        () -> {
          List<String> entries =
              Stream.generate(this::running).limit(10).map(entry::formatted).toList();
          call("queue.checkpoint.batch", "'items':" + entries);
          return List.copyOf(calls);
        },
        "commit");
  }

  @Test
  void aNewJobReachesAWaitingWorkerInOneCommit() {
    assertCalls(
        () -> {
          CompletableFuture<TestNode.Answer> lease =
              node.leaseLater("q", UUID.randomUUID().toString(), 1, "1m");
          await()
              .until(
                  () -> requireNonNull(node.service().queues().find("q")).waiting().leases() == 1);
          calls.clear();
          produce();
          assertThat(lease.join().body().at("/items")).hasSize(1);
          return List.copyOf(calls);
        },
        "commit");
  }

  @Test
  void aSignalToARunningJobIsALookupAndACommit() {
    assertCalls(() -> signal(running()), "heads", "extras", "commit");
  }

  @Test
  void aSignalThatWakesAJobReadsItsRowOnceInTheTurn() {
    assertCalls(
        () -> {
          String id = running();
          call("queue.split", "'id':'" + id + "','until':['go'],'timeout':'1h'");
          List<String> signal = signal(id);
          lease();
          return signal;
        },
        "heads",
        "keysBetween",
        "heads",
        "extras",
        "state",
        "heads",
        "extras",
        "commit");
  }

  @Test
  void aSignalByAliasLooksItsJobUpOnce() {
    assertCalls(
        () -> {
          String alias = "'alias':'" + UUID.randomUUID() + "'";
          call("queue.produce", "'request_timeout':'1m','items':[{" + alias + "}]");
          lease();
          return call("queue.signal", alias + ",'name':'go'");
        },
        "keysBetween",
        "heads",
        "extras",
        "commit");
  }

  @Test
  void aSignalInAQueueWithSeveralPartitionsLooksItsJobUpOnce() {
    call("queues.put", "'requested_partitions':2");
    assertThat(requireNonNull(node.service().queues().find("q")).partitions()).hasSize(2);

    assertCalls(() -> signal(running()), "heads", "extras", "commit");
  }

  @Test
  void thePartsOfALeasedJoinTakeOneRead() {
    call("queue.split", "'id':'" + running() + "','parts':[{}]");
    call("queue.complete", "'request_timeout':'1m','ids':['" + lease() + "']");
    String parent = lease();

    assertCalls(
        () -> {
          call("queue.parts", "'id':'" + parent + "'");
          return List.copyOf(calls);
        },
        "subqueue");
  }

  @Test
  void aCancelOfARunningJobIsOneReadAndACommit() {
    assertCalls(() -> cancel(running()), "extras", "commit");
  }

  @Test
  void aCancelOfAWaitingJobNeedsNoLookup() {
    assertCalls(() -> cancel(produce()), "heads", "extras", "state", "commit");
  }

  /// Makes a fixed number of requests. The node's background work may add calls to a few of them.
  private static void assertCalls(Supplier<List<String>> request, String... expected) {
    List<List<String>> all = Stream.generate(request).limit(REQUESTS).toList();

    assertThat(Collections.frequency(all, List.of(expected)))
        .as("requests with the calls %s among %s", List.of(expected), all)
        .isGreaterThan(REQUESTS / 2);
  }

  private String running() {
    produce();
    return lease();
  }

  private String produce() {
    String request = "{'queue_name':'q','request_timeout':'1m','items':[{'utf8':'job'}]}";
    return node.postWith("/v1/queue.produce", request, "Accept", "application/json")
        .body()
        .at("/ids/0")
        .asText();
  }

  private String lease() {
    return node.lease("q", 1, "1m").body().at("/items/0/id").asText();
  }

  private List<String> step(String id, String name) {
    return call("queue.checkpoint", "'id':'" + id + "','name':'" + name + "','value':'1'");
  }

  private List<String> signal(String id) {
    return call("queue.signal", "'id':'" + id + "','name':'go','value':'1'");
  }

  private List<String> cancel(String id) {
    return call("queue.cancel", "'ids':['" + id + "']");
  }

  /// Returns the store's methods that were called during the request, up to its commit.
  private List<String> call(String name, String fields) {
    calls.clear();
    TestNode.Answer answer = node.post("/v1/" + name, "{'queue_name':'q'," + fields + "}");
    assertThat(answer.status()).as("%s", answer.body()).isEqualTo(200);
    List<String> seen = List.copyOf(calls);
    return seen.subList(0, seen.indexOf("commit") + 1);
  }

  private PartitionStore recordingStore() {
    PartitionStore store = new MemoryPartitionStore(InstantSource.system());
    return (PartitionStore)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {PartitionStore.class},
            (_, method, arguments) -> {
              if (!LOCAL.contains(method.getName())) {
                calls.add(method.getName());
              }
              return method.invoke(store, arguments);
            });
  }
}
