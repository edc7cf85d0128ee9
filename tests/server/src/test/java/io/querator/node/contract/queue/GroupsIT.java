package io.querator.node.contract.queue;

import static io.querator.node.contract.TestQueue.payloads;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import io.querator.client.Call;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.Reply;
import io.querator.client.message.StorageItem;
import io.querator.client.message.StorageItemsImportRequest;
import io.querator.client.message.StorageItemsRunRequest;
import io.querator.node.contract.Answer;
import io.querator.node.contract.Encoding;
import io.querator.node.contract.SharedServer;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestServer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Items with tenants and groups in the calls that produce, import, lease and list them.
@ExtendWith(SharedServer.class)
@Tag("basic")
public class GroupsIT {
  private final TestServer server;

  public GroupsIT(TestServer server) {
    this.server = server;
  }

  private <A extends Message> A all(Call<?, A> call, MessageOrBuilder request) {
    Answer answer = server.api().send(call, request, Encoding.any(), "application/json");
    assertThat(answer.status()).as(answer.toString()).isEqualTo(200);
    return answer.as(call.answer());
  }

  private static QueueProduceItem.Builder item(String payload) {
    return TestQueue.item(payload).toBuilder().setTenant("acme").setGroup("order");
  }

  @Test
  void leasesOneItemPerGroupAndReturnsItsTenantAndGroup() {
    TestQueue queue = server.queue();
    queue.produce(queue.produceRequest().addItems(item("a")).addItems(item("b")));

    QueueLeaseResponse leased = all(Call.QUEUE_LEASE, queue.leaseRequest(10, "1m"));

    assertThat(payloads(leased)).containsExactly("a");
    assertThat(leased.getItems(0).getTenant()).isEqualTo("acme");
    assertThat(leased.getItems(0).getGroup()).isEqualTo("order");
  }

  @Test
  void reportsDuplicatesWithTheIdsOfTheExistingItems() {
    TestQueue queue = server.queue();

    Reply reply =
        all(
            Call.QUEUE_PRODUCE,
            queue
                .produceRequest()
                .addItems(item("a").setUnique("waiting"))
                .addItems(item("b").setUnique("done"))
                .addItems(item("c").setReplace(true)));

    assertThat(reply.getDuplicatesList()).containsExactly(1);
    assertThat(reply.getIds(1)).isEqualTo(reply.getIds(0));
    assertThat(payloads(queue.lease(10))).containsExactly("c");
  }

  @Test
  void withoutAKeyMatchesOnlyUniqueItemsOfTheSameKind() {
    TestQueue queue = server.queue();
    String longKind = "k".repeat(2_000);
    queue.produce(item("invoice").setKind("mail").build());
    queue.produce(item("report").setKind(longKind).setUnique("done").build());
    queue.produce(item("reminder 1").setKind("mail").setReplace(true).build());

    queue.produce(item("reminder 2").setKind("mail").setReplace(true).build());
    queue.produce(item("report again").setKind(longKind).setUnique("waiting").build());
    queue.produce(item("audit").setKind(longKind.substring(1)).setUnique("1h").build());

    assertThat(queue.items())
        .allSatisfy(item -> assertThat(item.getUniqueKey()).hasSizeLessThan(500))
        .map(item -> item.getPayload().toStringUtf8())
        .containsExactly("invoice", "report", "reminder 2", "audit");
  }

  @Test
  void withoutAKeyDoesNotReplaceAPlainItemThatWasRescheduled() {
    TestQueue queue = server.queue();
    String id = all(Call.QUEUE_PRODUCE, queue.produceRequest().addItems(item("invoice"))).getIds(0);
    all(
        Call.STORAGE_ITEMS_RUN,
        StorageItemsRunRequest.newBuilder().setQueueName(queue.name()).addIds(id).setDelay("1h"));

    queue.produce(item("reminder").setReplace(true).build());

    assertThat(queue.scheduled()).hasSize(1);
  }

  @Test
  public void deduplicatesByUniqueKeyWithinAGroup() {
    TestQueue queue = server.queue();
    queue.produce(item("charge").build());
    queue.produce(item("receipt").setUniqueKey("receipt").setUnique("waiting").build());
    queue.produce(item("index 1").setUniqueKey("index").setReplace(true).build());

    queue.produce(item("receipt again").setUniqueKey("receipt").build());
    queue.produce(item("index 2").setUniqueKey("index").setReplace(true).build());
    queue.produce(item("copy").setUniqueKey("receipt").setUnique("off").build());

    assertThat(all(Call.STORAGE_ITEMS_LIST, queue.listRequest()).getItemsList())
        .map(item -> item.getPayload().toStringUtf8() + ":" + item.getUniqueKey())
        .containsExactly("charge:", "receipt:receipt", "index 2:index", "copy:receipt");
  }

  @Test
  public void deduplicatesAgainstADelayedItemWithoutAGroupOnceItIsDue() {
    TestQueue queue = server.queue();
    QueueProduceItem.Builder item = QueueProduceItem.newBuilder().setUniqueKey("page");
    queue.produce(item.clone().setUtf8("first").setDelay("200ms").build());
    await().until(() -> queue.total() == 1);

    queue.produce(item.setUtf8("second").build());

    assertThat(queue.total()).isEqualTo(1);
    QueueLeaseItem leased = all(Call.QUEUE_LEASE, queue.leaseRequest(10, "1m")).getItems(0);
    assertThat(List.of(leased.getGroup(), leased.getUniqueKey())).containsOnly("page");
  }

  @Test
  void importsAnItemOnlyIntoItsTenantsPartition() {
    TestQueue queue = server.queue(info -> info.setRequestedPartitions(2));
    int home = all(Call.QUEUE_PRODUCE, queue.produceRequest().addItems(item("a"))).getPartition();
    List<StorageItem> listed =
        all(Call.STORAGE_ITEMS_LIST, queue.listRequest().setPartition(home)).getItemsList();
    var request =
        StorageItemsImportRequest.newBuilder().setQueueName(queue.name()).addAllItems(listed);

    Reply refusal = server.api().refused(Call.STORAGE_ITEMS_IMPORT, request.setPartition(1 - home));
    all(Call.STORAGE_ITEMS_IMPORT, request.setPartition(home));

    assertThat(refusal.getMessage()).contains("item 0 lies in partition " + home);
    assertThat(queue.total()).isEqualTo(2);
    assertThat(payloads(queue.lease(10))).containsExactly("a");
  }

  @Test
  void refusesAnIdempotencyKeyThatWasUsedWithAnotherGroup() {
    TestQueue queue = server.queue();
    QueueProduceRequest.Builder request =
        queue.produceRequest().addItems(item("a")).setIdempotencyKey("key");
    queue.produce(request);

    request.setItems(0, item("a").setGroup("other"));

    assertThat(server.api().refused(Call.QUEUE_PRODUCE, request).getMessage())
        .endsWith("a request with other items");
  }
}
