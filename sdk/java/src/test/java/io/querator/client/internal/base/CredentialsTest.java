package io.querator.client.internal.base;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.querator.client.internal.values.Json;
import io.querator.client.work.FakeQueue;
import io.querator.client.work.Handler;
import io.querator.client.work.Reject;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.sql.DriverManager;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

final class CredentialsTest {
  private final JsonNode cases = Json.MAPPER.readTree(Path.of("../../tests/credentials.json"));

  @Test
  void masksTheStoredError() {
    assertThat(cases.get("masked").values())
        .isNotEmpty()
        .allSatisfy(pair ->
            assertThat(Endings.of(new IOException(pair.get(0).asString())).error())
                .isEqualTo("java.io.IOException: " + pair.get(1).asString()));
  }

  @Test
  void masksTheReasonOfARejection() {
    Reject error = new Reject("page_token=abc");
    Handler<String> handler =
        item -> {
          throw error;
        };

    assertThat(FakeQueue.runItem(handler, "a").error()).isEqualTo("page_token=***");
  }

  @Test
  void logsAnExceptionWithoutCredentialsAsItIs() {
    assertThat(cases.get("unchanged").values())
        .isNotEmpty()
        .map(text -> new IOException(text.asString()))
        .allSatisfy(error -> assertThat(MaskedErrors.mask(error)).isSameAs(error));
  }

  @Test
  void logsNoCredentialThatJdbcOrTheHttpClientQuotes() {
    Exception error =
        new IllegalStateException(
            "failed",
            catchThrowable(() -> DriverManager.getConnection("jdbc:none:shop?password=hunter2")));
    error.addSuppressed(
        catchThrowable(() -> HttpRequest.newBuilder().header("Authorization", "Bearer hunter2\n")));
    StringWriter printed = new StringWriter();

    MaskedErrors.mask(error).printStackTrace(new PrintWriter(printed));

    assertThat(printed.toString())
        .contains("SQLException", "password=***", "Bearer ***", "DriverManager.getConnection")
        .doesNotContain("hunter2");
  }
}
