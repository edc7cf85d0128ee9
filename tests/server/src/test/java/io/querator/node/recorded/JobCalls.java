package io.querator.node.recorded;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.node.contract.ApiClient;
import java.util.stream.Stream;

/// JSON calls that every release since 0.4.0 understands. Each job's alias is the same as its
/// payload.
abstract class JobCalls extends QueueCalls {
  static final String KEEP = ",'keep':'720h'";

  JobCalls(ApiClient api) {
    super(api);
  }

  final void createWithDeadQueue(String queue) {
    create(queue + "-dead", 1, "");
    create(queue, 1, KEEP + ",'dead_queue':'%s-dead'".formatted(queue));
  }

  final void deadLetter(String queue, String payload) {
    reject(queue, payload);
    awaitPayloads(queue + "-dead", payload);
  }

  static String job(String alias, String more) {
    return "{'utf8':'%1$s','alias':'%1$s'%2$s}".formatted(alias, more);
  }

  /// Produces and leases a job, and checks that no other job was available.
  final void start(String queue, String alias, String more) {
    produce(queue, job(alias, more));
    assertThat(lease(queue)).containsExactly(alias);
  }

  final JsonNode leaseOne(String queue) {
    return call("queue.lease", queue, ",'batch_size':1,'client_id':'worker','request_timeout':'1m'")
        .at("/items/0");
  }

  final JsonNode checkpoint(String queue, String alias, String fields) {
    return call("queue.checkpoint", queue, ",'id':'%s',%s".formatted(id(queue, alias), fields));
  }

  final Stream<String> checkpoints(String queue, String alias) {
    return call("queue.checkpoints", queue, ",'id':'%s'".formatted(id(queue, alias)))
        .path("items")
        .valueStream()
        .map(checkpoint -> String.join("=", texts(checkpoint, "/name", "/value")));
  }

  final String cancel(String queue, String alias) {
    return call("queue.cancel", queue, ",'alias':'%s','reason':'not needed'".formatted(alias))
        .at("/items/0/state")
        .asText();
  }

  final Stream<String> statuses(String queue, String... aliases) {
    return Stream.of(aliases).map(alias -> find(queue, alias).path("status").asText());
  }

  final JsonNode find(String queue, String alias) {
    return call("storage/items.find", queue, ",'alias':'%s'".formatted(alias));
  }
}
