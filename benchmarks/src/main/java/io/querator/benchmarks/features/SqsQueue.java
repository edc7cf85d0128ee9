package io.querator.benchmarks.features;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.querator.benchmarks.sides.LoadException;
import io.querator.cli.shell.Json;
import io.querator.client.http.Exchange;
import io.querator.client.http.Request;
import io.querator.client.http.Response;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;

/// Calls one queue with the JSON protocol of SQS. Safe for use by many threads.
record SqsQueue(Subject subject, String url) {
  /// The largest batch that SQS allows.
  static final int BATCH = 10;

  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final int OK = 200;

  static SqsQueue of(Subject subject, String name) {
    JsonNode found = call(subject, "GetQueueUrl", Json.object().put("QueueName", name));
    return new SqsQueue(subject, found.path("QueueUrl").asText());
  }

  void send(List<String> payloads) {
    batch("SendMessageBatch", "MessageBody", payloads);
  }

  /// Returns the payloads of the deleted messages.
  List<String> receiveAndDelete() {
    ObjectNode request = request().put("WaitTimeSeconds", 20).put("MaxNumberOfMessages", BATCH);
    JsonNode messages = call(subject, "ReceiveMessage", request).path("Messages");
    if (!messages.isEmpty()) {
      batch("DeleteMessageBatch", "ReceiptHandle", messages.findValuesAsText("ReceiptHandle"));
    }
    return messages.findValuesAsText("Body");
  }

  private void batch(String action, String field, List<String> values) {
    ObjectNode request = request();
    ArrayNode entries = request.putArray("Entries");
    for (String value : values) {
      String id = Integer.toString(entries.size());
      entries.addObject().put("Id", id).put(field, value);
    }
    JsonNode failed = call(subject, action, request).path("Failed");
    if (!failed.isEmpty()) {
      throw new LoadException("%s failed: %s".formatted(action, failed));
    }
  }

  private ObjectNode request() {
    return Json.object().put("QueueUrl", url);
  }

  private static JsonNode call(Subject subject, String action, ObjectNode body) {
    Map<String, String> headers =
        Map.of("Content-Type", "application/x-amz-json-1.0", "X-Amz-Target", "AmazonSQS." + action);
    try {
      Request request =
          Request.to(subject.uri(), headers, Json.mapper().writeValueAsBytes(body), Long.MAX_VALUE);
      Response response = subject.http().send(request, new Exchange(TIMEOUT));
      JsonNode answer = Json.mapper().readTree(response.body());
      if (response.status() != OK) {
        throw new LoadException("%s failed: %s".formatted(action, answer));
      }
      return answer;
    } catch (IOException | TimeoutException e) {
      throw new LoadException("%s failed: %s".formatted(action, e), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LoadException(action + " was interrupted", e);
    }
  }
}
