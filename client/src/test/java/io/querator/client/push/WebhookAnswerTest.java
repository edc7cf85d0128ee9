package io.querator.client.push;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.http.Response;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WebhookAnswerTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "429 | 120 | 120",
        "503 | 0 | 1",
        "503 | 99999999999 | 31536000",
        "503 | Sun, 06 Nov 1994 08:49:37 GMT | 37",
        "429 | Sun, 06 Nov 1994 08:00:00 GMT | 1",
        "429 | soon |",
        "429 | -5 |",
        "500 | 120 |"
      })
  void readsRetryAfter(int status, String header, @Nullable Long seconds) {
    Response response = new Response(status, Map.of("retry-after", header), new byte[0], false);

    assertThat(WebhookAnswer.of(response, Instant.parse("1994-11-06T08:49:00Z")).retryAfter())
        .isEqualTo(seconds == null ? null : Duration.ofSeconds(seconds));
  }
}
