package io.querator.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.client.Call;
import io.querator.client.message.APIKeyCreateRequest;
import io.querator.client.message.APIKeyCreateResponse;
import io.querator.client.message.APIKeysDeleteRequest;
import io.querator.client.message.UserCreateRequest;
import io.querator.storage.AccessChange;
import io.querator.storage.AccessLog;
import io.querator.storage.StorageException;
import io.querator.storage.memory.MemoryAccessLog;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Several nodes on one storage, which may be away from one of them.
@Timeout(60)
class AccessDataTest {
  private static final APIKeyCreateRequest KEY =
      APIKeyCreateRequest.newBuilder().addPermissions("queue.produce").build();

  /// A storage as one node reaches it.
  private static final class Reached implements AccessLog {
    private final AccessLog there;
    private final AtomicInteger reads = new AtomicInteger();

    /// Answers of writes that are lost.
    private final AtomicInteger lost = new AtomicInteger();

    private volatile boolean away;

    Reached(AccessLog there) {
      this.there = there;
    }

    private AccessLog log() {
      if (away) {
        throw new StorageException.Unavailable("away", null);
      }
      return there;
    }

    @Override
    public List<AccessChange> after(long revision, int max) {
      reads.incrementAndGet();
      return log().after(revision, max);
    }

    @Override
    public boolean add(List<AccessChange> changes) {
      boolean added = log().add(changes);
      if (lost.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
        throw new StorageException.Unavailable("the answer is lost", null);
      }
      return added;
    }

    @Override
    public void erase(String kind, List<String> ids, long before) {
      log().erase(kind, ids, before);
    }

    @Override
    public void tidy(Instant before) {
      log().tidy(before);
    }

    @Override
    public void used(Map<String, Instant> lastUse) {
      log().used(lastUse);
    }

    @Override
    public Map<String, Instant> lastUses() {
      return log().lastUses();
    }
  }

  private static final class Cluster implements AutoCloseable {
    final MemoryAccessLog log = new MemoryAccessLog();
    final List<Reached> storages = new ArrayList<>();
    final List<TestAccess> nodes = new ArrayList<>();

    Cluster(int size) {
      for (int i = 0; i < size; i++) {
        int own = i;
        Reached storage = new Reached(log);
        storages.add(storage);
        nodes.add(new TestAccess(storage, () -> others(own)));
      }
    }

    private List<OtherNode> others(int own) {
      return IntStream.range(0, nodes.size())
          .filter(i -> i != own)
          .mapToObj(
              i -> (OtherNode) (changes, _) -> OptionalLong.of(nodes.get(i).data.hear(changes)))
          .toList();
    }

    boolean knows(int node, APIKeyCreateResponse key) {
      return nodes.get(node).data.book().keyByHash(KeyText.hash(key.getKey())) != null;
    }

    @Override
    public void close() {
      nodes.forEach(TestAccess::close);
    }
  }

  private static APIKeysDeleteRequest deletion(APIKeyCreateResponse key) {
    return APIKeysDeleteRequest.newBuilder().setId(key.getId()).build();
  }

  @Test
  void aChangeHoldsOnAllNodesFromItsAnswerOn() {
    try (Cluster cluster = new Cluster(3)) {
      APIKeyCreateResponse key = cluster.nodes.get(0).call(Call.APIKEYS_CREATE, KEY);

      assertThat(cluster.knows(1, key)).isTrue();
      assertThat(cluster.knows(2, key)).isTrue();

      cluster.nodes.get(1).call(Call.APIKEYS_DELETE, deletion(key));

      assertThat(cluster.knows(0, key)).isFalse();
      assertThat(cluster.knows(2, key)).isFalse();
    }
  }

  @Test
  void aNodeWhoseStorageIsAwayIsToldOfAllThatItMissed() {
    try (Cluster cluster = new Cluster(2)) {
      APIKeyCreateResponse key = cluster.nodes.get(0).call(Call.APIKEYS_CREATE, KEY);
      cluster.storages.get(1).away = true;
      // written while nobody tells it
      APIKeyCreateResponse missed = unheard(cluster);

      cluster.nodes.get(0).call(Call.APIKEYS_DELETE, deletion(key));

      assertThat(cluster.knows(1, key)).isFalse();
      assertThat(cluster.knows(1, missed)).isTrue();
      assertThat(cluster.nodes.get(1).data.revision())
          .isEqualTo(cluster.nodes.get(0).data.revision());
    }
  }

  private static APIKeyCreateResponse unheard(Cluster cluster) {
    try (TestAccess alone = new TestAccess(cluster.log, List::of)) {
      return alone.call(Call.APIKEYS_CREATE, KEY);
    }
  }

  @Test
  void whatOneNodeRefusesHoldsForAll() {
    try (Cluster cluster = new Cluster(3)) {
      // each node tells nobody: only the storage decides
      List<TestAccess> alone =
          IntStream.range(0, 3).mapToObj(_ -> new TestAccess(cluster.log, List::of)).toList();
      AtomicInteger made = new AtomicInteger();
      List<CompletableFuture<Void>> racers = new ArrayList<>();
      for (int i = 0; i < 60; i++) {
        TestAccess node = alone.get(i % 3);
        String name = "user-" + i / 6;
        racers.add(
            CompletableFuture.runAsync(() -> {
              try {
                node.call(
                    Call.USERS_CREATE, UserCreateRequest.newBuilder().setUsername(name).build());
                made.incrementAndGet();
              } catch (AccessRefusal e) {
                assertThat(e.text()).endsWith("is already taken");
              }
            }));
      }

      racers.forEach(CompletableFuture::join);

      assertThat(made).hasValue(10);
      assertThat(alone)
          .allSatisfy(node -> {
            assertThat(node.data.catchUp(Duration.ofSeconds(10))).isTrue();
            assertThat(node.data.revision()).isEqualTo(10);
            assertThat(node.data.book().users().keySet())
                .isEqualTo(alone.getFirst().data.book().users().keySet());
          });
      alone.forEach(TestAccess::close);
    }
  }

  @Test
  void aWriteWhoseAnswerIsLostIsMadeOnce() {
    try (Cluster cluster = new Cluster(1)) {
      cluster.storages.getFirst().lost.set(1);

      APIKeyCreateResponse key = cluster.nodes.getFirst().call(Call.APIKEYS_CREATE, KEY);

      assertThat(cluster.knows(0, key)).isTrue();
      assertThat(cluster.log.after(0, 10)).hasSize(1);
    }
  }

  @Test
  void aStorageThatIsAwayIsTold() {
    try (Cluster cluster = new Cluster(1)) {
      cluster.storages.getFirst().away = true;

      assertThatThrownBy(() -> cluster.nodes.getFirst().call(Call.APIKEYS_CREATE, KEY))
          .isInstanceOf(StorageException.Unavailable.class);
      assertThat(cluster.nodes.getFirst().data.catchUp(Duration.ofSeconds(10))).isFalse();
    }
  }

  @Test
  void aFloodOfUnknownKeysReadsFiftyTimesASecond() {
    try (Cluster cluster = new Cluster(1)) {
      AccessData data = cluster.nodes.getFirst().data;
      int before = cluster.storages.getFirst().reads.get();
      long start = System.nanoTime();

      List<CompletableFuture<Boolean>> asking =
          IntStream.range(0, 200)
              .mapToObj(_ ->
                  CompletableFuture.supplyAsync(
                      () ->
                          IntStream.range(0, 20)
                              .allMatch(_ -> data.catchUp(Duration.ofSeconds(10))),
                      task -> Thread.ofVirtual().start(task)))
              .toList();

      assertThat(asking).allSatisfy(one -> assertThat(one.join()).isTrue());
      long millis = (System.nanoTime() - start) / 1_000_000;
      // one each 20 ms, and those that are made each half a second at any rate
      assertThat(cluster.storages.getFirst().reads.get() - before)
          .isLessThanOrEqualTo((int) (millis / 20 + millis / 500 + 2));
    }
  }

  /// Twice a second, as all nodes do.
  @Test
  void aNodeThatNobodyReachesKnowsAtItsNextReading() {
    MemoryAccessLog log = new MemoryAccessLog();
    Reached storage = new Reached(log);
    try (TestAccess others = new TestAccess(log, List::of)) {
      APIKeyCreateResponse key = others.call(Call.APIKEYS_CREATE, KEY);
      try (TestAccess cutOff = new TestAccess(storage, List::of)) {
        String hash = KeyText.hash(key.getKey());
        CompletableFuture<Integer> refused = new CompletableFuture<>();
        assertThat(cutOff.data.book().keyByHash(hash)).isNotNull();
        cutOff.data.onChange(() -> {
          if (cutOff.data.book().keyByHash(hash) == null) {
            refused.complete(storage.reads.get());
          }
        });

        others.call(Call.APIKEYS_DELETE, deletion(key));

        int reads = storage.reads.get();
        assertThat(refused.orTimeout(30, TimeUnit.SECONDS).join() - reads).isBetween(0, 1);
        assertThat(cutOff.data.book().isDeletedKey(hash)).isTrue();
      }
    }
  }

  @Test
  void aBackupThatWasRestoredIsReadAnew() {
    MemoryAccessLog log = new MemoryAccessLog();
    Reached storage = new Reached(log);
    try (TestAccess node = new TestAccess(storage, List::of)) {
      APIKeyCreateResponse key = node.call(Call.APIKEYS_CREATE, KEY);
      List<AccessChange> backup = log.after(0, 10);
      node.call(Call.APIKEYS_CREATE, KEY);
      MemoryAccessLog restored = new MemoryAccessLog();
      restored.add(backup);
      AccessHistory history = new AccessHistory();
      history.read(log.after(0, 10));

      new AccessReader(restored, history, Instant::now, () -> {}).readOn();

      assertThat(history.revision()).isEqualTo(1);
      assertThat(history.book().keys().keySet()).containsExactly(key.getId());
    }
  }

  @Test
  void followsAFailoverAfterWhichARevisionWasUsedAgain() {
    MemoryAccessLog primary = new MemoryAccessLog();
    MemoryAccessLog standby = new MemoryAccessLog();
    String kept;
    try (TestAccess before = new TestAccess(primary, List::of);
        TestAccess after = new TestAccess(standby, List::of)) {
      before.call(Call.APIKEYS_CREATE, KEY);
      kept = after.call(Call.APIKEYS_CREATE, KEY).getId();
    }
    AtomicReference<AccessLog> server = new AtomicReference<>(primary);
    AccessLog log =
        (AccessLog)
            Proxy.newProxyInstance(
                AccessLog.class.getClassLoader(),
                new Class<?>[] {AccessLog.class},
                (_, method, arguments) ->
                    method.getName().equals("server")
                        ? String.valueOf(server.get())
                        : method.invoke(server.get(), arguments));
    AccessHistory history = new AccessHistory();
    AtomicInteger losses = new AtomicInteger();
    AccessReader reader = new AccessReader(log, history, Instant::now, losses::incrementAndGet);
    reader.readOn();

    server.set(standby);
    reader.readOn();
    reader.readOn();

    assertThat(history.book().keys().keySet()).containsExactly(kept);
    assertThat(losses).hasValue(1);
  }

  @Test
  void aDeletionThatIsHeardEarlyIsNotUndoneByWhatCameBefore() {
    MemoryAccessLog log = new MemoryAccessLog();
    try (TestAccess node = new TestAccess(log, List::of)) {
      node.namespace("shop");
      APIKeyCreateResponse key = node.call(Call.APIKEYS_CREATE, KEY);
      node.call(Call.APIKEYS_DELETE, deletion(key));
    }
    List<AccessChange> all = log.after(0, 10);
    AccessHistory history = new AccessHistory();

    assertThat(history.hear(all.subList(2, 3))).isZero();
    history.read(all.subList(0, 2));

    assertThat(history.book().keys()).isEmpty();
    assertThat(history.revision()).isEqualTo(2);
    assertThat(history.hear(all)).isEqualTo(3);
  }
}
