package io.querator.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.querator.client.message.ItemAttribute;
import io.querator.client.message.QueueCompleteRequest;
import io.querator.client.message.QueueExtendRequest;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueLeaseRequest;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.message.Schedule;
import io.querator.client.message.StorageItem;
import io.querator.client.message.StorageItemsImportRequest;
import io.querator.client.message.StringMap;
import io.querator.client.release.AddedFields;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class SqsFieldsTest {
  private static final StringMap MAP = StringMap.newBuilder().putEntries("a", "b").build();

  private static QueueProduceRequest.Builder produce(QueueProduceItem.Builder second) {
    return QueueProduceRequest.newBuilder()
        .addItems(QueueProduceItem.getDefaultInstance())
        .addItems(second);
  }

  private static Stream<String> used(Message.Builder... requests) {
    return Stream.of(requests)
        .flatMap(request -> AddedFields.V0_3.usedBy(request.build()).stream());
  }

  @Test
  void namesEachFieldThatAnOlderNodeWouldIgnore() {
    assertThat(
            used(
                produce(
                    QueueProduceItem.newBuilder()
                        .addAttributes(ItemAttribute.getDefaultInstance())),
                produce(QueueProduceItem.newBuilder().setUniqueScope("partition")),
                Schedule.newBuilder().setItem(QueueProduceItem.newBuilder().setTraceHeader("t")),
                StorageItemsImportRequest.newBuilder()
                    .addItems(StorageItem.newBuilder().setDeduplicationId("d")),
                QueueLeaseRequest.newBuilder().setLeaseTimeout("0s"),
                QueueLeaseRequest.newBuilder().setNoWait(true),
                QueueCompleteRequest.newBuilder().setFollow(true),
                QueueExtendRequest.newBuilder().setExact(true),
                QueueInfo.newBuilder().setDropExpired(true),
                QueueInfo.newBuilder().setSqs(MAP),
                QueuesPutRequest.newBuilder().setTags(MAP)))
        .containsExactly(
            "attributes",
            "unique_scope",
            "trace_header",
            "deduplication_id",
            "lease_timeout",
            "no_wait",
            "follow",
            "exact",
            "drop_expired",
            "sqs",
            "tags");
  }

  @Test
  void namesNoFieldOfARequestThatAnOlderNodeUnderstands() {
    assertThat(
            used(
                produce(QueueProduceItem.newBuilder().putHeaders("a", "b")),
                QueueExtendRequest.newBuilder().setLeaseTimeout("1m"),
                QueueInfo.newBuilder().setDropExpired(false),
                StorageItemsImportRequest.newBuilder()
                    .addItems(StorageItem.newBuilder().setMessageId("m"))))
        .isEmpty();
  }
}
