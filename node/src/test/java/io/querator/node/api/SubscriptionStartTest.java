package io.querator.node.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.service.GatedCatalogue;
import io.querator.service.ServiceSettings;
import io.querator.service.Switch;
import io.querator.service.storage.Storage;
import io.querator.storage.FaultyPartitionStore;
import io.querator.storage.PartitionStore;
import io.querator.storage.catalog.Catalogue;
import io.querator.storage.catalog.KeepRule;
import io.querator.storage.catalog.QueueDefinition;
import io.querator.storage.catalog.QueueRecord;
import io.querator.storage.memory.MemoryCatalogue;
import io.querator.storage.memory.MemoryPartitionStore;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A subscription is in force when `subscriptions.put` returns, even if another node has stored it
/// and the owner of the partition has missed the announcement.
@Tag("slow")
class SubscriptionStartTest {
  private static final String TO_MAIL = "{'queue_name':'events','to':'mail','kinds':[%s]}";
  private static final String WITH_END =
      "{'queue_name':'events','to':'mail','until':'2099-01-01T00:00:00Z'}";

  private final Catalogue catalogue = new MemoryCatalogue();
  private final GatedCatalogue gated = new GatedCatalogue(catalogue);

  private final Switch partitions = new Switch();
  private final PartitionStore store =
      new FaultyPartitionStore(
          new MemoryPartitionStore(InstantSource.system()), partitions, _ -> false);

  @AutoClose
  private final TestNode node =
      new TestNode(ServiceSettings.DEFAULT, List.of(new Storage("default", store, 1)), gated);

  @BeforeEach
  void createQueues() {
    call("queues.put", "{'queue_name':'events','topic':true}");
    call("queues.put", "{'queue_name':'mail'}");
  }

  private TestNode.Answer call(String name, String json) {
    TestNode.Answer answer = node.postWith("/v1/" + name, json, "Accept", "application/json");
    assertThat(answer.status()).as("%s", answer.body()).isEqualTo(200);
    return answer;
  }

  private QueueRecord stored() {
    return catalogue.queue("events").orElseThrow();
  }

  /// Returns the queue's definition as a put stores it before it asks the partitions.
  private QueueDefinition storedButNotApplied() {
    KeepRule rule = stored().definition().keeping();
    return stored()
        .definition()
        .withKeeping(
            rule.with(rule.subscriptions().stream().map(one -> one.withApplied(false)).toList()));
  }

  /// Returns when the partition of the topic has noticed that its storage is unavailable.
  private void failPartition() {
    partitions.off();
    assertThat(node.produce("events", "refused").status()).isEqualTo(454);
  }

  private int put(String kinds) {
    return node.post("/v1/subscriptions.put", TO_MAIL.formatted(kinds)).status();
  }

  private void complete(String kind) {
    String id =
        call("queue.produce", "{'queue_name':'events','items':[{'kind':'%s'}]}".formatted(kind))
            .body()
            .at("/ids/0")
            .asText();
    call("queue.wait", "{'queue_name':'events','id':'%s','request_timeout':'1m'}".formatted(id));
  }

  private String firstCopy() {
    return node.lease("mail", 1, "30s").body().at("/items/0/kind").asText();
  }

  @Test
  void copiesExactlyTheItemsThatEndAfterTheCall() {
    call("subscriptions.put", TO_MAIL.formatted(""));
    QueueDefinition subscribed = storedButNotApplied();
    call("subscriptions.delete", "{'queue_name':'events','name':'mail'}");
    complete("before");
    assertThat(catalogue.replace(stored().with(subscribed))).isTrue();

    call("subscriptions.put", TO_MAIL.formatted(""));
    complete("after");

    assertThat(firstCopy()).isEqualTo("after");
  }

  @Test
  void appliesChangedKindsToTheItemsThatEndAfterTheCall() {
    call("subscriptions.put", TO_MAIL.formatted("'new'"));
    QueueDefinition changed = storedButNotApplied();
    call("subscriptions.put", TO_MAIL.formatted("'old'"));
    assertThat(catalogue.replace(stored().with(changed))).isTrue();

    call("subscriptions.put", TO_MAIL.formatted("'new'"));
    complete("new");

    assertThat(firstCopy()).isEqualTo("new");
  }

  @Test
  void acceptsARepeatOfASuccessfulCallWhileAPartitionIsUnavailable() {
    assertThat(put("'a'")).isEqualTo(200);
    QueueRecord subscribed = stored();
    failPartition();

    assertThat(put("'a'")).isEqualTo(200);

    assertThat(stored()).isEqualTo(subscribed);
  }

  @Test
  void refusesARepeatOfAFailedCallUntilThePartitionHasAppliedIt() {
    failPartition();

    assertThat(put("'a'")).isEqualTo(454);
    assertThat(put("'a'")).isEqualTo(454);

    partitions.on();
    await().atMost(Duration.ofMinutes(1)).until(() -> put("'a'") == 200);
  }

  @Test
  void doesNotMarkAChangeAsAppliedThatAnotherNodeStoresDuringTheCall() {
    assertThat(put("'other'")).isEqualTo(200);
    QueueDefinition other = storedButNotApplied();
    AtomicInteger writes = new AtomicInteger();
    gated.gate((_, write) -> {
      // The first write stores the kinds, and the second one marks them as applied.
      if (writes.incrementAndGet() == 2) {
        assertThat(catalogue.replace(stored().with(other))).isTrue();
      }
      return write.getAsBoolean();
    });

    assertThat(put("'a'")).isEqualTo(200);

    assertThat(stored().definition().keeping()).isEqualTo(other.keeping());
  }

  @Test
  void waitsForThePartitionAgainAfterTheKindsHaveChanged() {
    assertThat(put("'a'")).isEqualTo(200);
    failPartition();

    assertThat(put("'b'")).isEqualTo(454);
    assertThat(put("'b'")).isEqualTo(454);
    assertThat(put("'a'")).isEqualTo(454);
  }

  @Test
  void changesAnEndOnlyAfterEveryPartitionHasRecordedTheOldOne() {
    call("subscriptions.put", WITH_END);
    QueueRecord subscribed = stored();
    failPartition();

    assertThat(put("")).isEqualTo(454);

    assertThat(stored()).isEqualTo(subscribed);
  }
}
