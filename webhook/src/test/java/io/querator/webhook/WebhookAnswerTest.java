package io.querator.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.http.Response;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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
        "429 | 1.5 | 2",
        "429 | 30s | 30",
        "429 | 5, 10 | 10",
        "429 | 0.493 | 1",
        "503 | Sun Nov  6 08:49:37 1994 | 37",
        "503 | Sun, 06 Nov 1994 08:49:37 UTC | 37",
        "503 | 1994-11-06T08:49:37.000Z | 37",
        "429 | soon |",
        "429 | -5 |",
        "500 | 120 |"
      })
  void readsRetryAfter(int status, String header, @Nullable Long seconds) {
    Response response = new Response(status, Map.of("retry-after", header), new byte[0], false);

    assertThat(WebhookAnswer.of(response, Instant.parse("1994-11-06T08:49:00Z")).retryAfter())
        .isEqualTo(seconds == null ? null : Duration.ofSeconds(seconds));
  }

  private static WebhookAnswer answer(int status, Map<String, String> headers, byte[] body) {
    return WebhookAnswer.of(new Response(status, headers, body, false), Instant.EPOCH);
  }

  @ParameterizedTest
  @ValueSource(strings = {"Tuesday, 01-Jan-30 00:01:00 GMT", "1893456060", "1893456060000"})
  void comparesATimeWithTheServersOwnClock(String time) {
    Map<String, String> headers =
        Map.of("date", "Tue, 01 Jan 2030 00:00:00 GMT", "retry-after", time);

    assertThat(answer(503, headers, new byte[0]).retryAfter()).hasSeconds(60);
  }

  @ParameterizedTest
  @CsvSource({
    "ungültig, ISO-8859-1, ; charset=ISO-8859-1, ungültig",
    "ungültig, ISO-8859-1, '', ung\uFFFDltig",
    "ungültig, UTF-8, '', ungültig",
    "ungültig, UTF-8, ;charset=iso-8859-1, ungÃ¼ltig",
    "ungültig, UTF-8, ; charset=utf8mb4, ungültig",
    "ungültig, UTF-16, ; charset=utf-16, ungültig",
    "ungültig, UTF-16, '', \uFFFD\uFFFDung\uFFFDltig",
    "ошибка, windows-1251, ; Charset=\"windows-1251\", ошибка"
  })
  void decodesTheBodyAsDeclared(String text, Charset charset, String label, String read) {
    assertThat(
            answer(422, Map.of("content-type", "text/plain" + label), text.getBytes(charset))
                .error())
        .isEqualTo("HTTP 422: " + read);
  }

  @Test
  void dropsACharacterThatWasCutOff() {
    Response cut = new Response(500, Map.of(), Arrays.copyOf("éé".getBytes(UTF_8), 3), true);

    assertThat(WebhookAnswer.of(cut, Instant.EPOCH).body()).isEqualTo("é");
  }

  @ParameterizedTest
  @CsvSource({"10, 10", "100000, 2000"})
  void decompressesTheBeginningOfABody(int sent, int read) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(bytes)) {
      out.write("x".repeat(sent).getBytes(UTF_8));
    }
    byte[] cut = Arrays.copyOf(bytes.toByteArray(), bytes.size() - 4);

    assertThat(answer(500, Map.of("content-encoding", "gzip"), cut).body())
        .isEqualTo("x".repeat(read));
    assertThat(answer(500, Map.of("content-encoding", "br"), cut).body())
        .isEqualTo("(the body is compressed with br)");
  }

  @Test
  void namesTheTargetOfARedirectWithoutItsQuery() {
    assertThat(answer(308, Map.of("location", "https://a.test/hook/?key=1"), new byte[0]).error())
        .isEqualTo(
            "HTTP 308: redirects are not followed, and this one leads to https://a.test/hook/?...");
  }
}
