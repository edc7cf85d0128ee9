package io.querator.connectors.sqs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Message;
import io.querator.client.Call;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueStatsRequest;
import io.querator.client.message.QueuesInfoRequest;
import io.querator.connectors.sqs.SqsWire.Failure;
import io.querator.connectors.sqs.SqsWire.Format;
import io.querator.node.contract.Answer;
import io.querator.node.contract.TestServer;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/// The base of the tests that run once for each wire protocol. Each test has queues of its own on
/// the shared server.
@ParameterizedClass
@EnumSource(Format.class)
abstract class BothProtocols {
  static final Duration PATIENCE = Duration.ofMinutes(1);
  static final String INVALID = "InvalidParameterValue";

  /// What the names of this test's queues begin with.
  final String prefix = "sqs-" + UUID.randomUUID() + "-";

  final TestServer server;
  final Format format;
  final SqsWire sqs;

  private int queues;

  BothProtocols(Format format, TestServer server) {
    this.format = format;
    this.server = server;
    sqs = new SqsWire(server::uri, format);
  }

  @AfterEach
  void deleteQueues() {
    try (sqs) {
      for (JsonNode url : sqs.ok("ListQueues", "QueueNamePrefix", prefix).path("QueueUrls")) {
        sqs.ok("DeleteQueue", "QueueUrl", url.asText());
      }
    }
  }

  /// A new standard queue. Its default visibility timeout outlasts any test.
  SqsTestQueue queue(Object... attributes) {
    return create("", attributes);
  }

  SqsTestQueue fifo(Object... attributes) {
    return create(".fifo", attributes);
  }

  private SqsTestQueue create(String suffix, Object... attributes) {
    return SqsTestQueue.create(
        sqs,
        prefix + queues++ + suffix,
        SqsTestQueue.prepend("VisibilityTimeout", "3600", attributes));
  }

  /// A queue that was created through the native API.
  SqsTestQueue nativeQueue(UnaryOperator<QueueInfo.Builder> change, String suffix) {
    return new SqsTestQueue(sqs, server.queue(change, prefix + queues++ + suffix).name());
  }

  /// The queue's native settings, with all fields.
  QueueInfo info(SqsTestQueue queue) {
    return callNative(Call.QUEUES_INFO, QueuesInfoRequest.newBuilder().setQueueName(queue.name()));
  }

  /// Makes a native call whose answer has all fields.
  <A extends Message> A callNative(Call<?, A> call, Message.Builder request) {
    String type = "application/protobuf";
    Answer answer =
        server
            .api()
            .exchange(
                "POST",
                call.path(),
                request.build().toByteArray(),
                "Content-Type",
                type,
                "Accept",
                type);
    assertThat(answer.status()).as("%s", answer).isEqualTo(200);
    return answer.as(call.answer());
  }

  /// Starts a long poll, and returns when it is waiting.
  CompletableFuture<Answer> poll(SqsTestQueue queue, Object... parameters) {
    CompletableFuture<Answer> poll = sqs.later("ReceiveMessage", queue.withUrl(parameters));
    QueueStatsRequest.Builder stats = QueueStatsRequest.newBuilder().setQueueName(queue.name());
    await()
        .atMost(PATIENCE)
        .until(
            () -> callNative(Call.QUEUE_STATS, stats).getLogicalQueues(0).getLeaseWaiting() == 1);
    return poll;
  }

  Failure noSuchQueue() {
    return new Failure(
        400,
        "AWS.SimpleQueueService.NonExistentQueue",
        format == Format.JSON
            ? "The specified queue does not exist."
            : "The specified queue does not exist for this wsdl version.");
  }

  static Map<String, Object> attribute(String type, String value) {
    return SqsWire.map(
        "DataType", type, type.startsWith("Binary") ? "BinaryValue" : "StringValue", value);
  }
}
