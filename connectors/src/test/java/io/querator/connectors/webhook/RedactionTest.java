package io.querator.connectors.webhook;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.push.WebhookAnswer;
import io.querator.storage.catalog.PushTarget;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RedactionTest {
  private final Redaction redaction =
      new Redaction(
          new PushTarget(
              "http://127.0.0.1/hook?v=2&code=key-in-the-query",
              List.of(),
              List.of("whsec_secret"),
              Map.of("Authorization", "Bearer a-long-token"),
              Duration.ofSeconds(30),
              1,
              "plain"));

  @ParameterizedTest
  @CsvSource({
    "got Bearer a-long-token!, got [hidden]!",
    "got a-long-token!, got [hidden]!",
    "POST /hook?v=2&code=key-in-the-query, POST /hook?v=2&code=[hidden]",
    "cut off in a-long-to, cut off in [hidden]",
    "a-lo is too short, a-lo is too short"
  })
  void hidesCredentials(String body, String expected) {
    assertThat(redaction.of(new WebhookAnswer(500, body, null)).body()).isEqualTo(expected);
  }
}
