package io.querator.node.lifecycle;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.querator.client.Call;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// Takes one job through the history of a cell's row, applies the cell's operation, and describes
/// the outcome in the table's words. Used by one thread.
abstract class Trial {
  static final Duration PATIENCE = Duration.ofSeconds(30);

  final Cell cell;
  final String queue;

  /// What has not happened to the job yet.
  final Deque<String> history;

  private final QueratorClient client;
  private String id = "";
  private String outcome = "";

  /// The part that has outlived its split, or empty.
  private String openPart = "";

  Trial(Cell cell, QueratorClient client, String queue) {
    this.cell = cell;
    this.client = client;
    this.queue = queue;
    history = new ArrayDeque<>(cell.history());
  }

  /// Leases the job, and acts on the next words of the history until one of them ends the attempt.
  abstract void attempt();

  /// Lets the queue's `expire_timeout` pass without a worker.
  abstract void passTime();

  abstract JsonNode export();

  /// Returns the first value that is `wanted`, or the last one if that takes too long.
  abstract <T> T settled(Supplier<T> read, Predicate<T> wanted);

  final String run() {
    ObjectNode settings = parse("{'queue_name':'$queue','keep':'1h'}");
    call("queues.put", "{'queue_name':'parts','keep':'1h'}");
    call("queues.put", merged(settings, cell.definition().path("queue")));
    JsonNode job = merged(parse(history.remove("delay") ? "{'delay':'1h'}" : "{}"), cell.job());
    id =
        call("queue.produce", "{'queue_name':'$queue','items':[" + job + "]}")
            .at("/ids/0")
            .asText();
    play();
    return outcome;
  }

  /// Plays the rest of the history, and then the operation. A worker that holds the job calls it
  /// too.
  final void play() {
    while (!history.isEmpty()) {
      if (history.element().matches("approve|cancel|delete|end_part|time_out")) {
        intervene(history.remove());
      } else {
        attempt();
      }
    }
    if (outcome.isEmpty()) {
      outcome = operate();
    }
  }

  private void intervene(String word) {
    switch (word) {
      case "approve" ->
          call("queue.signal", "{'queue_name':'$queue','id':'$id','name':'ok','value':'1'}");
      case "cancel" -> call("queue.cancel", "{'queue_name':'$queue','ids':['$id']}");
      case "delete" -> call("storage/items.delete", "{'queue_name':'$queue','ids':['$id']}");
      default -> {
        String open = "{'queue_name':'$queue','id':'$id','open':true}";
        String part =
            settled(
                () -> call("queue.parts", open).at("/items/0/origin").asText(),
                origin -> !origin.isEmpty());
        if (word.equals("time_out")) {
          openPart = part;
          call("storage/items.run", "{'queue_name':'$queue','ids':['$id'],'protect_joins':false}");
        } else {
          call("queue.cancel", "{'queue_name':'parts','ids':['" + part + "']}");
        }
        settled(this::find, job -> !phase(job).equals("waiting_for_parts"));
      }
    }
  }

  private String operate() {
    if (cell.operation().equals("expire")) {
      passTime();
      return settled(() -> answer(find()), cell.expected()::equals);
    }
    JsonNode before = find();
    if (!phase(before).equals(cell.phase())) {
      return "starts as " + phase(before);
    }
    String answer = answer(cell.operation().equals("export") ? export() : respond());
    return settled(() -> answer + change(before, find()) + changeOfPart(), cell.expected()::equals);
  }

  private String answer(JsonNode response) {
    return cell.definition()
        .path("answers")
        .propertyStream()
        .filter(each -> contains(response, parse(each.getValue().toString())))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse(response.path("unsupported").asBoolean() ? "unsupported" : "something else");
  }

  private JsonNode respond() {
    ObjectNode request = parse(cell.definition().path("request").toString());
    if (request.at("/items/0") instanceof ObjectNode item) {
      item.setAll(merged(cell.job().deepCopy(), item));
    }
    JsonNode response = send(cell.definition().path("call").asText(), request);
    if (response.has("redrive")) {
      settled(
          () -> call("redrives.list", "{'dead_queue':'$queue-dead'}").at("/items/0"),
          redrive -> redrive.has("ended_at"));
    }
    return response;
  }

  private static String change(JsonNode before, JsonNode after) {
    boolean lostSteps =
        before.at("/item/has_checkpoints").asBoolean()
            && phase(after).equals("waiting")
            && !after.at("/item/has_checkpoints").asBoolean();
    return (phase(after).equals(phase(before)) ? "" : " → " + phase(after))
        + (lostSteps ? " without its steps" : "");
  }

  private String changeOfPart() {
    boolean isOpen =
        openPart.isEmpty()
            || phase(call("queue.wait", "{'queue_name':'parts','id':'" + openPart + "'}"))
                .equals("waiting");
    return isOpen ? "" : ", part cancelled";
  }

  private static String phase(JsonNode job) {
    return job.at("/item/phase").asText("gone");
  }

  private JsonNode find() {
    return call("queue.wait", "{'queue_name':'$queue','id':'$id'}");
  }

  /// Whether `value` has all fields and elements of `pattern`.
  private static boolean contains(JsonNode value, JsonNode pattern) {
    if (pattern.isArray()) {
      return IntStream.range(0, pattern.size())
          .allMatch(i -> contains(value.path(i), pattern.get(i)));
    }
    return pattern.isObject()
        ? pattern
            .propertyStream()
            .allMatch(each -> contains(value.path(each.getKey()), each.getValue()))
        : pattern.equals(value);
  }

  private static ObjectNode merged(ObjectNode fields, JsonNode more) {
    return more instanceof ObjectNode given ? fields.setAll(given) : fields;
  }

  /// @param json has `'` in place of `"`, and may use `$queue` and `$id`
  final ObjectNode parse(String json) {
    return read(json.replace('\'', '"').replace("$queue", queue).replace("$id", id));
  }

  private static ObjectNode read(String json) {
    try {
      return Cell.JSON.readValue(json, ObjectNode.class);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Makes a call that must succeed.
  final JsonNode call(String name, Object request) {
    return execute(Call.at("/v1/" + name).orElseThrow(), parse(request.toString()));
  }

  /// Makes a call, and returns a refusal as its `code`.
  final JsonNode send(String name, JsonNode request) {
    try {
      return call(name, request);
    } catch (QueratorException e) {
      return JsonNodeFactory.instance
          .objectNode()
          .put("code", e.code())
          .put("message", e.getMessage());
    }
  }

  @SuppressWarnings("unchecked") // The builder comes from the call's own request.
  private <Q extends Message> JsonNode execute(Call<Q, ?> call, JsonNode request) {
    try {
      Message.Builder fields = call.request().newBuilderForType();
      JsonFormat.parser().merge(request.toString(), fields);
      return read(JsonFormat.printer().print(client.call(call, (Q) fields.build(), PATIENCE)));
    } catch (InvalidProtocolBufferException e) {
      throw new UncheckedIOException(e);
    }
  }
}
