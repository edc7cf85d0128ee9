package io.querator.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.client.Call;
import io.querator.client.message.NamespacesDeleteRequest;
import io.querator.storage.AccessChange;
import io.querator.storage.memory.MemoryAccessLog;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DamagedRecordsTest {
  private static final String ROLE =
      AccessKind.write(
          new AccessRecord.Role("r", "shop", "admin", PermissionSet.ALL, Instant.EPOCH));

  private final AccessHistory history = new AccessHistory();

  private static AccessChange role(long revision, @Nullable String json) {
    return new AccessChange(revision, "role", "r", json, Instant.EPOCH);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "{",
        "null",
        "{}",
        "{\"id\": \"r\"}",
        "{\"id\": \"r\", \"created_at\": \"x\"}"
      })
  void doesNotFallBackToAnOlderVersion(String json) {
    history.read(List.of(role(1, ROLE)));

    history.read(List.of(role(2, json)));

    assertThat(history.book().roles()).isEmpty();
    assertThat(history.revision()).isEqualTo(2);
    assertThat(history.damaged()).containsExactly(new DamagedRecord(2, "role", "r"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"{\"id\":\"s\"}", "{\"id\":\"s\",\"affinity\":-1}"})
  void dropsADamagedAffinity(String json) {
    history.read(
        List.of(
            new AccessChange(
                1, "affinity", "s", "{\"id\":\"s\",\"affinity\":2.5}", Instant.EPOCH)));
    assertThat(history.book().affinities()).containsEntry("s", 2.5);

    history.read(List.of(new AccessChange(2, "affinity", "s", json, Instant.EPOCH)));

    assertThat(history.book().affinities()).isEmpty();
    assertThat(history.damaged()).containsExactly(new DamagedRecord(2, "affinity", "s"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void noticesThatARecordWasRepairedOrDiscarded(boolean repaired) {
    history.read(List.of(role(1, "{")));
    MemoryAccessLog edited = new MemoryAccessLog();
    edited.add(List.of(role(1, repaired ? ROLE : null)));

    assertThat(new AccessReader(edited, history, Instant::now, () -> {}).readDamaged()).isTrue();
    assertThat(history.damaged()).isEmpty();
    assertThat(history.book().roles().containsKey("r")).isEqualTo(repaired);
  }

  @Test
  void createsNoSecondFirstKey() {
    MemoryAccessLog log = new MemoryAccessLog();
    log.add(List.of(new AccessChange(1, "start", AccessRecord.FirstStart.ID, "{", Instant.EPOCH)));

    try (TestAccess node = new TestAccess(log, List::of)) {
      node.data.begin("a", node.data.newKey());

      assertThat(node.data.book().keys()).isEmpty();
      assertThat(node.data.damaged()).hasSize(1);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void reportsADeletionWithADamagedKindUntilItIsRepairedOrRepeated(boolean repaired) {
    history.read(
        List.of(
            role(1, ROLE),
            new AccessChange(2, "rolx", "r", null, Instant.EPOCH),
            new AccessChange(3, "later", "other", null, Instant.EPOCH)));

    assertThat(history.damaged()).containsExactly(new DamagedRecord(2, "rolx", "r"));

    if (repaired) {
      history.reapply(role(2, null));
    } else {
      history.read(List.of(role(4, null)));
    }

    assertThat(history.damaged()).isEmpty();
    assertThat(history.book().roles()).isEmpty();
  }

  @Test
  void doesNotReviveARecordWhoseDeletionHasADamagedId() {
    MemoryAccessLog log = new MemoryAccessLog();
    try (TestAccess node = new TestAccess(log, List::of)) {
      node.namespace("shop");
      node.namespace("other");
      node.call(
          Call.NAMESPACES_DELETE, NamespacesDeleteRequest.newBuilder().setName("shop").build());
    }
    List<AccessChange> rows = new ArrayList<>(log.after(0, 100));
    AccessChange deletion = rows.removeLast();
    rows.add(new AccessChange(deletion.revision(), deletion.kind(), "shoq", null, Instant.EPOCH));

    history.restart(rows);

    assertThat(history.book().hasNamespace("shop")).isFalse();
    assertThat(history.book().hasNamespace("other")).isTrue();
  }

  @Test
  void deletesNoNamespaceWhileAQueueDefinitionIsDamaged() {
    try (TestAccess node = new TestAccess()) {
      node.namespace("shop");
      node.hasDamagedQueues = true;
      var request = NamespacesDeleteRequest.newBuilder().setName("shop").build();

      assertThatThrownBy(() -> node.call(Call.NAMESPACES_DELETE, request))
          .hasMessageContaining("damaged definition");
      assertThat(node.data.book().hasNamespace("shop")).isTrue();
    }
  }
}
