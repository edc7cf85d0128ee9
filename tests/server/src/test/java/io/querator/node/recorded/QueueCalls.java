package io.querator.node.recorded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.node.contract.ApiClient;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;

/// JSON calls that every release since 0.2.0 understands. They identify items by their payloads,
/// because ids are not passed from the recording to the test.
abstract class QueueCalls {
  final ApiClient api;

  QueueCalls(ApiClient api) {
    this.api = api;
  }

  /// @param more further fields of the request, each after a comma
  final JsonNode call(String name, String queue, String more) {
    String request = "{'queue_name':'%s'%s}".formatted(queue, more);
    return Exchange.withAllFields(api, "/v1/" + name, request).answer();
  }

  final void create(String queue, int partitions, String more) {
    call(
        "queues.create",
        queue,
        ",'requested_partitions':%d,%s%s".formatted(partitions, EarlierQueues.TIMES, more));
  }

  final void produce(String queue, String... items) {
    call(
        "queue.produce",
        queue,
        ",'request_timeout':'1m','items':[%s]".formatted(String.join(",", items)));
  }

  /// Leases all that is available, and returns the payloads.
  final List<String> lease(String queue) {
    JsonNode answer =
        call("queue.lease", queue, ",'batch_size':100,'client_id':'worker','request_timeout':'1m'");
    return answer.findValuesAsText("bytes").stream().map(QueueCalls::decoded).toList();
  }

  final void complete(String queue, String... payloads) {
    String ids = Stream.of(payloads).map(one -> "'" + id(queue, one) + "'").collect(joining(","));
    call("queue.complete", queue, ",'request_timeout':'1m','ids':[%s]".formatted(ids));
  }

  /// Completes a leased item with further fields, such as its result.
  final void done(String queue, String payload, String fields) {
    call(
        "queue.complete",
        queue,
        ",'request_timeout':'1m','done':[{'id':'%s',%s}]".formatted(id(queue, payload), fields));
  }

  /// Dead-letters a leased item with the error `boom`.
  final void reject(String queue, String payload) {
    call(
        "queue.retry",
        queue,
        ",'items':[{'id':'%s','dead':true,'error':'boom'}]".formatted(id(queue, payload)));
  }

  final void awaitPayloads(String queue, String... expected) {
    await().untilAsserted(() -> assertThat(payloads(queue, 0)).containsExactly(expected));
  }

  final String id(String queue, String payload) {
    for (JsonNode item : items(queue, 0)) {
      if (decoded(item.path("payload").asText()).equals(payload)) {
        return item.path("id").asText();
      }
    }
    throw new AssertionError("the queue " + queue + " has no item " + payload);
  }

  final List<String> payloads(String queue, int partition) {
    List<String> payloads = new ArrayList<>();
    items(queue, partition).forEach(item -> payloads.add(decoded(item.path("payload").asText())));
    return payloads;
  }

  final JsonNode items(String queue, int partition) {
    return call("storage/items.list", queue, ",'partition':" + partition).path("items");
  }

  /// Returns the values at these JSON pointers, with an empty string for a missing value.
  static List<String> texts(JsonNode json, String... pointers) {
    return Stream.of(pointers).map(pointer -> json.at(pointer).asText()).toList();
  }

  private static String decoded(String base64) {
    return new String(Base64.getDecoder().decode(base64), UTF_8);
  }
}
