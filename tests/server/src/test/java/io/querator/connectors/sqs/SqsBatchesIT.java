package io.querator.connectors.sqs;

import static io.querator.connectors.sqs.SqsTestQueue.each;
import static io.querator.connectors.sqs.SqsTestQueue.handle;
import static io.querator.connectors.sqs.SqsWire.map;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.connectors.sqs.SqsWire.Failure;
import io.querator.connectors.sqs.SqsWire.Format;
import io.querator.node.contract.SharedServer;
import io.querator.node.contract.TestServer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// The three batch actions.
@ExtendWith(SharedServer.class)
@Tag("long")
class SqsBatchesIT extends BothProtocols {
  private static final String PREFIX = "AWS.SimpleQueueService.";

  SqsBatchesIT(Format format, TestServer server) {
    super(format, server);
  }

  private static Map<String, Object> message(String id, Object... more) {
    Map<String, Object> entry = map("Id", id, "MessageBody", id);
    entry.putAll(map(more));
    return entry;
  }

  private static List<Map<String, Object>> messages(int count) {
    return IntStream.range(0, count).mapToObj(i -> message("m" + i)).toList();
  }

  private static Map<String, Object> change(String id, String handle, int seconds) {
    return map("Id", id, "ReceiptHandle", handle, "VisibilityTimeout", seconds);
  }

  @Test
  void sendsTenMessagesInOrder() {
    SqsTestQueue queue = queue();

    JsonNode result = queue.ok("SendMessageBatch", "Entries", messages(10));

    List<JsonNode> received = queue.receive();
    JsonNode sent = result.path("Successful");
    assertThat(result.has("Failed")).isFalse();
    assertThat(each(received, "Body")).hasSize(10).isSorted().isEqualTo(each(sent, "Id"));
    assertThat(each(received, "MessageId"))
        .isEqualTo(each(sent, "MessageId"))
        .doesNotHaveDuplicates();
    assertThat(each(received, "MD5OfBody")).isEqualTo(each(sent, "MD5OfMessageBody"));
  }

  @Test
  void refusesAWholeBatchForItsSizeOrItsIds() {
    SqsTestQueue queue = queue();

    for (String action :
        List.of("SendMessageBatch", "DeleteMessageBatch", "ChangeMessageVisibilityBatch")) {
      assertThat(queue.refused(action).code()).isEqualTo(PREFIX + "EmptyBatchRequest");
      assertThat(queue.refused(action, "Entries", List.of()).code())
          .isEqualTo(PREFIX + "EmptyBatchRequest");
      assertThat(queue.refused(action, "Entries", messages(11)))
          .isEqualTo(
              new Failure(
                  400,
                  PREFIX + "TooManyEntriesInBatchRequest",
                  "Maximum number of entries per request are 10. You have sent 11."));
      assertThat(queue.refused(action, "Entries", List.of(message("a"), message("a"))).code())
          .isEqualTo(PREFIX + "BatchEntryIdsNotDistinct");
      for (String id : List.of("", "a.b", "ä", "i".repeat(81))) {
        assertThat(queue.refused(action, "Entries", List.of(message("a"), message(id))))
            .isEqualTo(
                new Failure(
                    400,
                    PREFIX + "InvalidBatchEntryId",
                    "A batch entry id can only contain alphanumeric characters, hyphens and"
                        + " underscores. It can be at most 80 letters long."));
      }
    }

    assertThat(queue.receive()).isEmpty();
  }

  @Test
  void limitsTheBytesOfAllMessagesTogether() {
    SqsTestQueue queue = queue();
    String half = "a".repeat(512 * 1024);
    Map<String, Object> first = message("i".repeat(80), "MessageBody", half);

    Failure tooLong =
        queue.refused(
            "SendMessageBatch", "Entries", List.of(first, message("b", "MessageBody", half + "a")));
    queue.ok("SendMessageBatch", "Entries", List.of(first, message("b", "MessageBody", half)));

    assertThat(tooLong)
        .isEqualTo(
            new Failure(
                400,
                PREFIX + "BatchRequestTooLong",
                "Batch requests cannot be longer than 1048576 bytes. You have sent 1048577 bytes."));
    queue.awaitCounts(2, 0, 0);
  }

  @Test
  void sendsTheValidEntriesAndReportsTheOthers() {
    SqsTestQueue queue = queue("MaximumMessageSize", "1024");
    List<Map<String, Object>> invalid =
        List.of(
            message("empty", "MessageBody", ""),
            message("control", "MessageBody", "\0"),
            message("large", "MessageBody", "a".repeat(1_025)),
            message("late", "DelaySeconds", 901),
            message("typed", "MessageAttributes", map("n", attribute("Number", "x"))));
    List<Map<String, Object>> mixed = new ArrayList<>(invalid);
    mixed.addFirst(message("first", "MessageAttributes", map("n", attribute("Number", "1"))));
    mixed.add(message("last", "DelaySeconds", 900));

    JsonNode result = queue.ok("SendMessageBatch", "Entries", mixed);
    JsonNode none = queue.ok("SendMessageBatch", "Entries", invalid);

    assertThat(each(result.path("Successful"), "Id")).containsExactly("first", "last");
    assertThat(result.at("/Successful/0/MD5OfMessageAttributes").asText()).hasSize(32);
    JsonNode failed = result.path("Failed");
    assertThat(each(failed, "Id")).containsExactly("empty", "control", "large", "late", "typed");
    assertThat(each(failed, "Code"))
        .containsExactly("MissingParameter", "InvalidMessageContents", INVALID, INVALID, INVALID);
    assertThat(each(failed, "SenderFault")).containsOnly("true");
    assertThat(each(failed, "Message")).doesNotContain("");
    assertThat(none.get("Successful")).isEmpty();
    assertThat(none.path("Failed")).isEqualTo(failed);
    queue.awaitCounts(1, 0, 1);
  }

  @Test
  void refusesAWholeFifoBatchIfAnEntryLacksAnId() {
    SqsTestQueue queue = fifo();
    Map<String, Object> valid = message("a", "MessageGroupId", "g", "MessageDeduplicationId", "1");

    for (Map<String, Object> lacking :
        List.of(message("b", "MessageGroupId", "g"), message("b", "MessageDeduplicationId", "2"))) {
      assertThat(queue.refused("SendMessageBatch", "Entries", List.of(valid, lacking)).code())
          .isEqualTo(INVALID);
    }

    assertThat(queue.receive()).isEmpty();
  }

  @Test
  void deletesAndChangesMessagesOfSeveralPartitions() {
    SqsTestQueue queue =
        nativeQueue(info -> info.setRequestedPartitions(3).setLeaseTimeout("1h"), "");
    List<Map<String, Object>> entries =
        IntStream.range(0, 8).mapToObj(i -> message("m" + i, "MessageGroupId", "t" + i)).toList();
    JsonNode sent = queue.ok("SendMessageBatch", "Entries", entries).path("Successful");
    Map<String, JsonNode> byBody = new TreeMap<>();
    for (List<JsonNode> some = queue.receive(); !some.isEmpty(); some = queue.receive()) {
      some.forEach(one -> byBody.put(one.path("Body").asText(), one));
    }
    assertThat(each(byBody.values(), "MessageId")).isEqualTo(each(sent, "MessageId"));
    List<String> handles = byBody.values().stream().map(message -> handle(message)).toList();
    List<Map<String, Object>> deletes = new ArrayList<>();
    IntStream.range(0, 5)
        .forEach(i -> deletes.add(map("Id", "d" + i, "ReceiptHandle", handles.get(i))));
    deletes.add(map("Id", "again", "ReceiptHandle", handles.getFirst()));
    deletes.add(map("Id", "bad", "ReceiptHandle", "garbage"));

    JsonNode deleted = queue.ok("DeleteMessageBatch", "Entries", deletes);
    JsonNode changed =
        queue.ok(
            "ChangeMessageVisibilityBatch",
            "Entries",
            List.of(
                change("now", handles.get(5), 0),
                change("gone", handles.getFirst(), 0),
                change("later", handles.get(6), 600),
                change("range", handles.get(7), 43_201),
                change("now-too", handles.get(7), 0)));

    assertThat(each(deleted.path("Successful"), "Id"))
        .containsExactly("d0", "d1", "d2", "d3", "d4", "again");
    assertThat(each(deleted.path("Failed"), "Code")).containsExactly("ReceiptHandleIsInvalid");
    assertThat(each(changed.path("Successful"), "Id")).containsExactly("now", "later", "now-too");
    assertThat(each(changed.path("Failed"), "Id")).containsExactly("gone", "range");
    queue.awaitCounts(2, 1, 0);
  }
}
