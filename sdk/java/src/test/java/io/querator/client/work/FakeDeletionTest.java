package io.querator.client.work;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.Call;
import io.querator.client.message.QueueCancelRequest;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.message.StorageItemsDeleteRequest;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class FakeDeletionTest {
  @Test
  void aDeletionCanSkipEndedJobs() {
    try (FakeNode fake = new FakeNode()) {
      var client = fake.client();
      client.putQueue(QueuesPutRequest.newBuilder().setQueueName("q").setKeep("1h").build());
      var item = QueueProduceItem.newBuilder().setUtf8("a");
      var produce = QueueProduceRequest.newBuilder().setQueueName("q");
      List<String> ids =
          client
              .call(
                  Call.QUEUE_PRODUCE,
                  produce.addItems(item).addItems(item).build(),
                  Duration.ofSeconds(10))
              .getIdsList();
      var cancel = QueueCancelRequest.newBuilder().setQueueName("q").addIds(ids.getFirst());
      client.call(Call.QUEUE_CANCEL, cancel.build(), Duration.ofSeconds(10));
      var delete =
          StorageItemsDeleteRequest.newBuilder()
              .setQueueName("q")
              .addAllIds(ids)
              .setSkipEnded(true);

      var reply = client.call(Call.STORAGE_ITEMS_DELETE, delete.build(), Duration.ofSeconds(10));

      assertThat(reply.getNotFoundList()).containsExactly(ids.getFirst());
    }
  }
}
