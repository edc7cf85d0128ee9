package io.querator.client.work;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.internal.testing.FakeJob;
import io.querator.client.internal.testing.FakeJobs;
import io.querator.client.internal.values.Json;
import io.querator.client.internal.worker.Release;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

final class RetryAfterTest {
  @Test
  void readsWhatAllSdksRead() {
    JsonNode file = Json.MAPPER.readTree(Path.of("../../tests/retry-after.json"));
    Instant now = Instant.parse(file.get("now").asString());

    assertThat(file.get("cases").values())
        .isNotEmpty()
        .allSatisfy(one ->
            assertThat(
                    RetryAfter.parse(
                        one.get("value").stringValue(null),
                        one.path("date").stringValue(null),
                        now))
                .isEqualTo(
                    Optional.of(one.get("seconds"))
                        .filter(JsonNode::isNumber)
                        .map(seconds -> Duration.ofSeconds(seconds.asLong()))));
  }

  @Test
  void fallsBackToAMinuteOrToTheCallersDelay() {
    assertThat(RetryAfter.of(null)).hasMinutes(1);
    assertThat(RetryAfter.of("soon", Duration.ofSeconds(5))).hasSeconds(5);
  }

  @Test
  void comparesATimeWithTheServersClockOrElseWithItsOwn() {
    assertThat(RetryAfter.of("1000000030", Duration.ZERO, "Sun, 09 Sep 2001 01:46:40 GMT"))
        .hasSeconds(30);
    assertThat(RetryAfter.of(Instant.now().plusSeconds(3600).toString()))
        .isBetween(Duration.ofMinutes(50), Duration.ofHours(1));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 999})
  void holdsForAtLeastASecond(int millis) {
    Item<byte[]> item = FakeJob.newItem(1);
    Handler<byte[]> handler =
        _ -> {
          throw GiveBack.holding(Duration.ofMillis(millis));
        };

    assertThat(Release.of(FakeJobs.attempt(handler, item), item).hold()).isEqualTo("1s");
  }
}
