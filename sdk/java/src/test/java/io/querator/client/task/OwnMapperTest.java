package io.querator.client.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.querator.client.QueratorClient;
import io.querator.client.message.Checkpoint;
import io.querator.client.work.Loop;
import io.querator.client.work.Retired;
import io.querator.client.work.StepOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.BasicPolymorphicTypeValidator;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.ToStringSerializer;

/// Tasks with a mapper that has a module and renames every field.
final class OwnMapperTest extends WorkflowFixture {
  private static final JsonMapper MAPPER =
      JsonMapper.builder()
          .propertyNamingStrategy(PropertyNamingStrategies.UPPER_SNAKE_CASE)
          .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .addModule(
              new SimpleModule()
                  .addSerializer(long.class, ToStringSerializer.instance)
                  .setMixInAnnotation(Quote.class, WithoutCache.class))
          .build();

  record Quote(long netCents, int cache) {}

  interface WithoutCache {
    @JsonIgnore
    int cache();
  }

  @Retired("NET_CENTS")
  record Later(int number) {}

  @Override
  Tasks newTasks(QueratorClient client) {
    return new Tasks(client, MAPPER);
  }

  @Test
  void writesAndReadsEveryKindOfValue() throws Exception {
    node.crashAfterEachStep();
    Job<Input> echo = tasks.enqueue(ECHO, new Input(9));
    job.signal("a", new Input(3));
    job.signal("b", new Input(4));

    run(item -> {
      List<Input> values = new ArrayList<>();
      values.add(item.once("step", Input.class, () -> new Input(1)));
      values.add(
          item.loop(
              "loop", Input.class, new Input(2), Input.class, (_, state) -> Loop.done(state)));
      values.add(item.waitFor("a", Input.class));
      values.add(item.waitForAny(List.of("b")).value(Input.class));
      values.add(
          item.gather(
              "c",
              List.of(tasks.item(ECHO, new Input(5))),
              Input.class,
              parts -> ECHO.results(parts).getFirst()));
      values.add(
          item.gather(
              "d",
              List.of(tasks.item(ECHO, new Input(6))),
              Input.class,
              parts -> parts.iterator().next().result(Input.class)));
      values.forEach(value -> effects.add(value.number()));
    });

    assertCompleted(1, 2, 3, 4, 5, 6);
    assertThat(echo.result(Duration.ZERO)).isEqualTo(new Input(9));
    assertThat(checkpoints())
        .map(Checkpoint::getValue)
        .contains("{\"NUMBER\":1}", "{\"NUMBER\":3}")
        .noneMatch(value -> value.contains("number"));
  }

  @Test
  void leavesTheRecordsOfTheSdkAlone() {
    run(item -> {
      item.once("mail", Job.class, () -> tasks.enqueue(ECHO, new Input(1))).status();
      item.once("card", StepOptions.attempts(2), failing("card", new Declined()));
    });

    assertRejected("failed after 2 attempts", "card", "card");
    assertThat(checkpoints())
        .map(Checkpoint::getValue)
        .anyMatch(value -> value.contains("\"count\":2"))
        .anyMatch(value -> value.contains("\"queue\":\"jobs\""));
  }

  @Test
  void findsUnknownAndRetiredFieldsByTheirStoredNames() {
    node.runFor(
        DAY,
        worker(item -> {
          item.once("quote", Quote.class, () -> new Quote(17, 1));
          item.waitFor("go", Boolean.class);
        }));
    job.signal("go", true);

    node.runFor(DAY, worker(item -> item.once("quote", Input.class, () -> new Input(1))));
    assertThat(checkpoints())
        .map(Checkpoint::getValue)
        .contains("{\"NET_CENTS\":\"17\"}")
        .anyMatch(value -> value.contains("'NET_CENTS' is unknown"));

    run(item -> effects.add(item.once("quote", Later.class, () -> new Later(1))));
    assertCompleted(new Later(0));
  }

  @Test
  void refusesAFollowUpThatTheDefaultMapperHasWritten() {
    run(item -> item.then(ECHO.item(new Input(1))));

    assertThat(job.status().item().getError()).contains("call tasks.item(task, payload)");
  }

  @Test
  void refusesDefaultTyping() {
    JsonMapper typing =
        JsonMapper.builder()
            .activateDefaultTyping(BasicPolymorphicTypeValidator.builder().build())
            .build();

    assertThatThrownBy(() -> new Tasks(node.client(), typing))
        .hasMessageContaining("default typing");
  }
}
