package io.querator.client.task;

import static java.util.Objects.requireNonNull;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.querator.client.work.Item;
import io.querator.client.work.Loop;
import io.querator.client.work.Reject;
import io.querator.client.work.Retired;
import io.querator.client.work.StepFailure;
import io.querator.client.work.StepOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Interprets the programs of one case of `tests/replay.json`, which describes the operations.
final class ReplayCase {
  record Base(@JsonProperty(required = true) String total) {}

  record WithOptional(@JsonProperty(required = true) String total, @Nullable String refunded) {}

  record Required(
      @JsonProperty(required = true) String total,
      @JsonProperty(required = true) String refunded) {}

  record Renamed(
      @JsonProperty(required = true) String total, @JsonProperty(required = true) String refund) {}

  @Retired("refunded")
  record WithRetired(@JsonProperty(required = true) String total) {}

  final List<String> effects = new CopyOnWriteArrayList<>();
  private final Map<String, Integer> runs = new ConcurrentHashMap<>();

  /// @param state the state of the enclosing loop, or a missing node
  private record Place(Item<?> item, JsonNode state, @Nullable Exception caught) {
    String id(JsonNode operation) {
      return operation.path("name").asString("")
          + (state.isMissingNode() ? "" : "@" + state.get("total").asString());
    }
  }

  static Class<? extends Record> type(JsonNode name) {
    return switch (name.stringValue("Base")) {
      case "Base" -> Base.class;
      case "Optional" -> WithOptional.class;
      case "Required" -> Required.class;
      case "Renamed" -> Renamed.class;
      case "Retired" -> WithRetired.class;
      default -> throw new AssertionError("unknown type " + name);
    };
  }

  private static <V> V sample(Class<V> type, int total) {
    return JsonMapper.shared()
        .convertValue(Map.of("total", "" + total, "refunded", "yes", "refund", "yes"), type);
  }

  void run(JsonNode program, Item<?> item) throws Exception {
    run(program, new Place(item, JsonMapper.shared().missingNode(), null));
  }

  private void run(JsonNode program, Place place) throws Exception {
    for (JsonNode operation : program) {
      String name = operation.path("name").asString("");
      switch (operation.get("op").asString()) {
        case "step" -> step(operation, place, type(operation.path("type")));
        case "try" -> attempt(operation, place);
        case "rethrow" -> throw requireNonNull(place.caught());
        case "if_declined" -> runIf(isDeclined(place.caught()), operation, place);
        case "unless_refunded" ->
            runIf(!"yes".equals(place.state().path("refunded").asString("")), operation, place);
        case "reject" -> throw new Reject(name);
        case "fail" -> {
          if (runs.merge(place.id(operation), 1, Integer::sum) == 1) {
            throw new IllegalStateException(name);
          }
        }
        case "pause" -> place.item().pause(name, Duration.ofSeconds(1));
        case "wait" -> place.item().waitFor(place.id(operation), Boolean.class);
        case "parallel" -> parallel(operation, place);
        case "loop" -> loop(operation, place, type(operation.path("type")));
        default -> throw new AssertionError("unknown operation " + operation);
      }
    }
  }

  private void runIf(boolean condition, JsonNode operation, Place place) throws Exception {
    if (condition) {
      run(operation.get("body"), place);
    }
  }

  private static boolean isDeclined(@Nullable Exception caught) {
    return caught instanceof Reject reject
        ? reject.failure().map(StepFailure::status).orElse(0) == 402
        : caught instanceof Declined declined && declined.getStatusCode() == 402;
  }

  private <V> void step(JsonNode step, Place place, Class<V> type) throws Exception {
    String name = step.get("name").asString();
    Callable<V> code =
        () -> {
          if (step.has("body")) {
            run(step.get("body"), place);
          } else {
            act(step, place.id(step));
          }
          return sample(type, 5);
        };
    if (step.has("attempts")) {
      place.item().once(name, StepOptions.attempts(step.get("attempts").asInt()), type, code);
    } else {
      place.item().once(name, type, code);
    }
  }

  private void act(JsonNode step, String id) throws Declined {
    if (step.has("after")) {
      await().until(() -> effects.contains(step.get("after").asString()));
    }
    boolean fails = runs.merge(id, 1, Integer::sum) <= step.path("fails").asInt(0);
    effects.add(fails || step.has("rejects") ? id + "!" : id);
    if (fails) {
      throw new Declined();
    }
    if (step.has("rejects")) {
      throw new Reject(
          "refused", step.get("rejects").asString().equals("plain") ? null : new Declined());
    }
  }

  private void attempt(JsonNode operation, Place place) throws Exception {
    try {
      run(operation.get("body"), place);
    } catch (Exception e) {
      if ((e instanceof Reject) != operation.get("catch").asString().equals("reject")) {
        throw e;
      }
      run(operation.get("then"), new Place(place.item(), place.state(), e));
    }
  }

  private void parallel(JsonNode operation, Place place) throws Exception {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> branches = new ArrayList<>();
      for (JsonNode branch : operation.get("branches")) {
        branches.add(
            threads.submit(() -> {
              run(branch, place);
              return true;
            }));
      }
      for (Future<?> branch : branches) {
        branch.get();
      }
    }
  }

  private <S> void loop(JsonNode loop, Place place, Class<S> type) throws Exception {
    S initial =
        type == WithOptional.class ? type.cast(new WithOptional("1", null)) : sample(type, 1);
    place
        .item()
        .loop(
            loop.get("name").asString(),
            type,
            initial,
            Boolean.class,
            (round, state) -> {
              JsonNode fields = JsonMapper.shared().valueToTree(state);
              run(loop.get("body"), new Place(round, fields, place.caught()));
              int number = Integer.parseInt(fields.get("total").asString());
              return number < loop.get("rounds").asInt()
                  ? Loop.again(sample(type, number + 1))
                  : Loop.done(true);
            });
  }
}
