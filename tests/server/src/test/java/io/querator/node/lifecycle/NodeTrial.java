package io.querator.node.lifecycle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.cli.Tools;
import io.querator.cli.shell.Shell;
import io.querator.client.QueratorClient;
import io.querator.node.contract.TestServer;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.awaitility.core.ConditionTimeoutException;

/// A trial on a node, in a queue of its own. It plays the worker with the calls of the API.
final class NodeTrial extends Trial {
  private static final int TRIALS_MAX = 5;

  private final URI node;

  /// On a slow machine, the job has expired before its history was played.
  private static final class ExpiredEarly extends RuntimeException {}

  private NodeTrial(Cell cell, QueratorClient client, URI node) {
    super(cell, client, TestServer.freshName());
    this.node = node;
  }

  static String outcome(Cell cell, QueratorClient client, URI node) {
    for (int i = 0; i < TRIALS_MAX; i++) {
      NodeTrial trial = new NodeTrial(cell, client, node);
      try {
        return trial.run();
      } catch (ExpiredEarly _) {
        // The next trial has a new queue.
      } finally {
        trial.call("queues.delete", "{'queue_name':'$queue','force':true}");
        trial.call("queues.delete", "{'queue_name':'$queue-dead','force':true}");
      }
    }
    return "expires before its time has passed";
  }

  @Override
  void attempt() {
    String id = "'id':'" + lease() + "'";
    String job = "{'queue_name':'$queue'," + id + ",";
    String retry = "{'queue_name':'$queue','items':[{" + id + ",";
    if (history.element().equals("step")) {
      history.remove();
      call("queue.checkpoint", job + "'name':'step','value':'1'}");
    }
    if (history.element().equals("reject_step")) {
      call("queue.checkpoint", job + "'name':'pay','value':'rejected','rejected':true}");
    }
    switch (history.remove()) {
      case "hold" -> play();
      case "complete" ->
          call(
              "queue.complete",
              "{'queue_name':'$queue','request_timeout':'1m','done':[{" + id + "}]}");
      case "fail" -> call("queue.retry", retry + "'delay':'1h'}]}");
      case "reject", "reject_step" -> {
        call("queue.retry", retry + "'dead':true}]}");
        // Until the job has reached the dead-letter queue, it is listed here.
        settled(
            () -> call("storage/scheduled.list", "{'queue_name':'$queue'}"),
            list -> !list.has("items"));
      }
      case "split" -> call("queue.split", job + "'timeout':'1h','parts':[{'queue_name':'parts'}]}");
      case "wait" -> call("queue.split", job + "'timeout':'1h','until':['ok','go']}");
      case "sleep" -> call("queue.split", job + "'timeout':'1h','sleep':true}");
      default -> throw new IllegalArgumentException("unknown word in the history of " + cell);
    }
  }

  private String lease() {
    JsonNode leased =
        send(
            "queue.lease",
            parse(
                "{'queue_name':'$queue','client_id':'w','batch_size':1,'lease_timeout':'1h','request_timeout':'10s'}"));
    if (!leased.has("items") && hasExpired("$id")) {
      throw new ExpiredEarly();
    }
    assertThat(leased.has("items")).as("%s: %s", cell, leased).isTrue();
    return leased.at("/items/0/id").asText();
  }

  /// A younger job expires, which shows that the time has passed and that the node has noticed.
  @Override
  void passTime() {
    if (hasExpired("$id") && !cell.expected().equals("expires")) {
      throw new ExpiredEarly();
    }
    String younger =
        call("queue.produce", "{'queue_name':'$queue','items':[{}]}").at("/ids/0").asText();
    await().atMost(PATIENCE).until(() -> hasExpired(younger));
  }

  private boolean hasExpired(String id) {
    JsonNode found = call("queue.wait", "{'queue_name':'$queue','id':'" + id + "'}");
    return found.at("/item/dead_reason").asText().equals("expired");
  }

  @Override
  JsonNode export() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Shell shell =
        new Shell(
            Map.of("QUERATOR_ENDPOINT", node.toString()),
            InputStream.nullInputStream(),
            out,
            OutputStream.nullOutputStream(),
            false,
            CompletableFuture::new,
            _ -> {});
    int status = new Tools(shell, () -> "").run(List.of("export", queue));
    return parse("{'status':" + status + ",'lines':" + out.toString(UTF_8).lines().count() + "}");
  }

  @Override
  <T> T settled(Supplier<T> read, Predicate<T> wanted) {
    try {
      return await().atMost(PATIENCE).pollInSameThread().until(read::get, wanted);
    } catch (ConditionTimeoutException _) {
      return read.get();
    }
  }
}
