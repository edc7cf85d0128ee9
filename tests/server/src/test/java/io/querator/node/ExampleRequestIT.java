package io.querator.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestServer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The produce request of the README, from HTTP clients that send no `Accept` header.
final class ExampleRequestIT {
  private static final Pattern CURL =
      Pattern.compile(
          "curl -s localhost:2319(\\S+) -H 'Content-Type: (.+)' \\\\\\s+-d '(.+)'\n(.+)");

  private static TestServer server;
  private static TestQueue queue;
  private static URI uri;
  private static String contentType;
  private static String body;
  private static String printed;

  @TempDir private Path directory;

  @BeforeAll
  static void start() throws IOException {
    MatchResult curl =
        CURL.matcher(Files.readString(Path.of("../../README.md")))
            .results()
            .findFirst()
            .orElseThrow();
    server = TestServer.start();
    queue = server.queue(UnaryOperator.identity(), "emails");
    uri = server.uri().resolve(curl.group(1));
    contentType = curl.group(2);
    body = curl.group(3);
    printed = curl.group(4);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static HttpResponse<String> post(String type, byte[] bytes)
      throws IOException, InterruptedException {
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client.send(
          HttpRequest.newBuilder(uri)
              .header("Content-Type", type)
              .POST(BodyPublishers.ofByteArray(bytes))
              .build(),
          BodyHandlers.ofString());
    }
  }

  private static String withoutIds(String response) {
    return response.replaceAll("\\b\\p{Alnum}{27}\\b", "…");
  }

  private void assertProduces(String command, String file, String program)
      throws IOException, InterruptedException {
    Files.writeString(directory.resolve(file), program);
    int before = queue.total();

    String output =
        TestShell.type(
            directory, "%s %s '%s' '%s' '%s'".formatted(command, file, uri, contentType, body));

    assertThat(withoutIds(output)).isEqualToIgnoringNewLines(printed);
    assertThat(queue.total()).isEqualTo(before + 1);
  }

  @Test
  void worksFromJava() throws IOException, InterruptedException {
    int before = queue.total();

    assertThat(withoutIds(post(contentType, body.getBytes(UTF_8)).body())).isEqualTo(printed);
    assertThat(queue.total()).isEqualTo(before + 1);
  }

  @Test
  void worksFromPython() throws IOException, InterruptedException {
    assertProduces(
        "python3",
        "produce.py",
        """
        import http.client, sys, urllib.parse

        url = urllib.parse.urlsplit(sys.argv[1])
        connection = http.client.HTTPConnection(url.netloc)
        connection.request("POST", url.path, sys.argv[3], {"Content-Type": sys.argv[2]})
        print(connection.getresponse().read().decode())
        """);
  }

  /// Compiling Go's standard library takes a minute if it is not cached.
  @Test
  @Tag("long")
  void worksFromGo() throws IOException, InterruptedException {
    assertProduces(
        "go run",
        "produce.go",
        """
        package main

        import ("io"; "net/http"; "os"; "strings")

        func main() {
          response, err := http.Post(os.Args[1], os.Args[2], strings.NewReader(os.Args[3]))
          if err != nil {
            panic(err)
          }
          if _, err := io.Copy(os.Stdout, response.Body); err != nil {
            panic(err)
          }
        }
        """);
  }

  @Test
  void needsNoTimeoutInProtobuf() throws IOException, InterruptedException {
    byte[] request = queue.produceRequest("a").clearRequestTimeout().build().toByteArray();
    int before = queue.total();

    HttpResponse<String> answer = post("application/protobuf", request);

    assertThat(answer.statusCode()).isEqualTo(200);
    assertThat(queue.total()).isEqualTo(before + 1);
  }
}
