package io.querator.node.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Sends the manual's produce request with the standard HTTP clients of other languages, which set
/// other headers than curl does.
@Tag("long")
class PlainClientsIT {
  private static final TestNode node = new TestNode();
  private static final URI PRODUCE =
      URI.create("http://localhost:" + node.port() + "/v1/queue.produce");
  private static String body = "";

  @BeforeAll
  static void makeTheQueue() throws IOException {
    Matcher curl =
        Pattern.compile("/v1/queue\\.produce --json '([^']*)'")
            .matcher(Files.readString(Path.of("../../docs/getting-started/http.md")));
    assertThat(curl.find()).isTrue();
    body = curl.group(1);
    String queue =
        "{'queue_name':'email-queue','lease_timeout':'1m','expire_timeout':'1h','requested_partitions':1}";
    assertThat(node.post("/v1/queues.create", queue).status()).isEqualTo(200);
  }

  @AfterAll
  static void close() {
    node.close();
  }

  private static void takeTheItem() {
    String payload =
        node.lease("email-queue", 1, "1m").body().path("items").path(0).path("bytes").asText();

    assertThat(new String(Base64.getDecoder().decode(payload), UTF_8))
        .isEqualTo("{\"email\": \"user@example.com\"}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"python3 produce.py", "node http.mjs", "node fetch.mjs", "go run produce.go"})
  void takesTheProduceOfOtherLanguages(String command) throws IOException, InterruptedException {
    List<String> words = new ArrayList<>(List.of(command.split(" ")));
    words.add(PRODUCE.toString());
    Process client = start(words);
    try (OutputStream in = client.getOutputStream()) {
      in.write(body.getBytes(UTF_8));
    }

    String output = new String(client.getInputStream().readAllBytes(), UTF_8);

    assertThat(client.waitFor()).as(output).isZero();
    assertThat(output.strip()).contains("\"ids\":[");
    takeTheItem();
  }

  private static Process start(List<String> command) {
    try {
      return new ProcessBuilder(command)
          .directory(Path.of("src/test/resources/clients").toFile())
          .redirectErrorStream(true)
          .start();
    } catch (IOException e) {
      return abort(command.getFirst() + " is missing: " + e.getMessage());
    }
  }

  /// Asks for HTTP/2 by an `Upgrade` header, and goes on in HTTP/1.1.
  @Test
  void takesTheProduceOfJavasHttpClient() throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(PRODUCE)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_2).build()) {
      assertThat(client.send(request, HttpResponse.BodyHandlers.ofString()).body())
          .contains("\"ids\":[");
    }
    takeTheItem();
  }

  @Test
  void takesTheProduceOfJavasUrlConnection() throws IOException {
    HttpURLConnection connection = (HttpURLConnection) PRODUCE.toURL().openConnection();
    connection.setDoOutput(true);
    connection.setRequestProperty("Content-Type", "application/json");
    try (OutputStream out = connection.getOutputStream()) {
      out.write(body.getBytes(UTF_8));
    }

    assertThat(connection.getResponseCode()).isEqualTo(200);
    takeTheItem();
  }
}
