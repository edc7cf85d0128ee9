package io.querator.connectors.webhook;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.api.push.PushRoutes.Destination;
import io.querator.client.http.HttpProxy;
import io.querator.client.push.PushUrl;
import io.querator.storage.catalog.PushTarget;
import io.querator.webhook.WebhookAnswer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RedactionTest {
  private static final Destination CUSTOMER =
      new Destination(
          PushUrl.parse("https://a.test/services/T01/Xy7SecretOfSlack00"),
          true,
          List.of(),
          Map.of("authorization", "Basic of-the-customer"));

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
    "Cannot POST /services/T01/Xy7SecretOfSlack00, Cannot POST /[hidden]",
    "%2FT01%2FXy7SecretOfSlack00, %2FT01%2F[hidden]",
    "got of-the-customer!, got [hidden]!",
    "cut off in a-long-to, cut off in [hidden]",
    "a-lo is too short, a-lo is too short"
  })
  void hidesCredentials(String body, String expected) {
    assertThat(redaction.of(new WebhookAnswer(500, body, null), CUSTOMER).body())
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "Cannot POST /hooks/sesame?v=2, Cannot POST /[hidden]?v=2",
    "created /hooks/sesame/17, created /hooks/sesame/17"
  })
  void hidesTheQueuesPathInAResult(String body, String expected) {
    PushUrl url = PushUrl.parse("http://127.0.0.1/hooks/sesame?v=2");
    Destination destination = new Destination(url, false, List.of(), Map.of());

    assertThat(redaction.of(new WebhookAnswer(200, body, null), destination).body())
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "u:pass@, 407, wrong password 'pass'., wrong password '[hidden]'.",
    "u:p@, 502, got dTpw as u:p or u%3Ap, got [hidden] as [hidden] or [hidden]",
    "key@, 403, unknown: key, unknown: [hidden]",
    "'', 502, no route: a.test, no route: a.test",
    "u:querator@, 200, sent by querator, sent by querator"
  })
  void hidesAProxyLoginOfAnyLengthButKeepsResults(
      String login, int status, String body, String expected) {
    List<String> credentials =
        Redaction.credentials(HttpProxy.parse("http://" + login + "proxy.test:3128", false));

    assertThat(Redaction.hideInError(credentials, new WebhookAnswer(status, body, null)).body())
        .isEqualTo(expected);
  }
}
