package io.querator.sdk;

import static io.querator.sdk.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.querator.client.QueratorClient;
import io.querator.client.work.LocalNode;
import java.io.File;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The SDKs as dependencies of programs outside the checkout.
@Tag("long")
final class InstalledIT {
  private static final Pattern STARTED = Pattern.compile("started on port (\\d+) ");

  @TempDir private static Path directory;
  @AutoClose private static LocalNode node;

  @BeforeAll
  static void startNode() throws Exception {
    node = LocalNode.start(Nodes.server(directory));
  }

  @Test
  void theReadmesRunWithTheInstalledPackages() throws Exception {
    assumeTrue(Sdk.PYTHON.isPresent() && Sdk.TYPESCRIPT.isPresent(), "needs Python and Node.js");

    Script.run(
        "check-install", Map.of("QUERATOR_URL", node.uri().toString()), "../../sdk/check-install");
  }

  @Test
  void theSpringExampleRejectsABadAddressAndFinishesAMailWhenStopped() throws Exception {
    Path jar = buildSpringExample();
    File log = Nodes.logs().resolve("spring.log").toFile();
    try (QueratorClient client = QueratorClient.to(node.uri())) {
      TestQueue queue = new TestQueue(client, List.of(node.uri()), Duration.ofMinutes(1), 1);
      TestQueue dead = queue.deadAfter(3);
      List<String> command = new ArrayList<>(Jdk.JAVA_17.java());
      command.addAll(
          List.of("-jar", jar.toString(), "--server.address=127.0.0.1", "--server.port=0"));
      command.addAll(List.of("--querator.url=" + node.uri(), "--signup.queue=" + queue.name()));
      Process application =
          new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log).start();
      try {
        String port = await().until(() -> STARTED.matcher(contentOf(log)), Matcher::find).group(1);
        signUp(port, "ada@example.com");
        signUp(port, "nobody");
        await().until(() -> !dead.items().isEmpty());

        application.destroy();

        assertThat(application.waitFor(Patience.LIMIT)).isTrue();
      } finally {
        application.destroyForcibly();
      }
      assertThat(contentOf(log)).contains("welcomed ada@example.com at attempt 1");
      assertThat(dead.items().getFirst().getError()).isEqualTo("not a mail address");
      assertThat(queue.items()).isEmpty();
    }
  }

  /// Installs the client as its README says, and builds a copy of the example against it with Java
  /// 17. The client gets a version of its own, so that the build cannot use or replace one that the
  /// developer has installed.
  private static Path buildSpringExample() throws Exception {
    Script.run(
        "spring-build",
        Map.of(
            "COPY", directory.toString(),
            "JAVA_HOME", System.getProperty("java.home"),
            "JAVA_17", Jdk.JAVA_17.home().toString()),
        "sh",
        "-ec",
        """
        cd ../..
        mkdir "$COPY/checkout"
        tar cf - .mvn pom.xml */pom.xml tests/*/pom.xml deploy/*/pom.xml client/src/main | tar xf - -C "$COPY/checkout"
        cp -R examples/spring-boot "$COPY/signup"
        cd "$COPY"
        version=0.0.0-test-$$
        trap 'rm -rf "$HOME"/.m2/repository/io/querator/*/"$version"' EXIT
        find checkout signup -name pom.xml -exec sed -i.old "s/0.6.0-SNAPSHOT/$version/" {} +
        (cd checkout && mvn --batch-mode -P '!format' -pl client -am -DskipTests install)
        rm -rf checkout
        JAVA_HOME=$JAVA_17 mvn --batch-mode -f signup package
        """);
    return directory.resolve("signup/target/signup.jar");
  }

  private static void signUp(String port, String email) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/signups"))
            .timeout(Patience.LIMIT)
            .header("Content-Type", "application/x-www-form-urlencoded")
            .POST(HttpRequest.BodyPublishers.ofString("email=" + email))
            .build();
    try (HttpClient http = HttpClient.newHttpClient()) {
      assertThat(http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode())
          .isEqualTo(202);
    }
  }
}
