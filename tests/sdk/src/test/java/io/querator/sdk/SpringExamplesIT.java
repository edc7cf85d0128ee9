package io.querator.sdk;

import static io.querator.sdk.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.querator.client.QueratorClient;
import io.querator.client.work.LocalNode;
import java.io.File;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The Spring Boot examples as packaged applications, built outside the checkout against the Maven
/// repository of the packages.
///
/// The class runs beside the linters and the Python tests. Each of its own tests needs
/// `@Execution(SAME_THREAD)`, because they share their builds and Maven's local repository.
@Order(1)
@Tag("long")
@Execution(ExecutionMode.CONCURRENT)
final class SpringExamplesIT {
  /// A version of its own, so that the builds cannot use or replace what the developer has
  /// installed.
  private static final String VERSION = "0.0.0-test-" + UUID.randomUUID();

  private static final String NEWEST_BOOT = "4.2.1";
  private static final String OLDEST_BOOT = "3.5.0";

  /// What the guide asks for before Boot 3.5.13.
  private static final String ANNOTATIONS =
      """
      <dependency>
        <groupId>com.fasterxml.jackson.core</groupId>
        <artifactId>jackson-annotations</artifactId>
        <version>2.21</version>
      </dependency>
      """;

  private static final Pattern STARTED = Pattern.compile("started on port (\\d+) ");

  @TempDir private static Path directory;
  @AutoClose private static LocalNode node;

  @BeforeAll
  static void startNode() throws Exception {
    node = LocalNode.start(Nodes.server(directory));
  }

  @BeforeAll
  static void buildTheRepository() throws Exception {
    Script.run(
        "spring-repository",
        Nodes.withJava(Map.of("COPY", directory.toString(), "VERSION", VERSION)),
        "sh",
        "-ec",
        """
        cd ../..
        mkdir "$COPY/checkout"
        tar cf - .mvn pom.xml */pom.xml tests/*/pom.xml deploy/*/pom.xml sdk/*/pom.xml deploy/packaging/maven-repository \
          protocol/src/main sdk/java/src/main sdk/spring-boot/src/main | tar xf - -C "$COPY/checkout"
        cd "$COPY"
        find checkout -name pom.xml -exec sed -i.old "/<artifactId>querator/{n;s/<version>[0-9][^<]*/<version>$VERSION/;}" {} +
        MAVEN_OPTS=-Dmaven.javadoc.skip=true checkout/deploy/packaging/maven-repository "$COPY/maven"
        rm -rf checkout
        """);
  }

  @AfterAll
  static void removeTheCachedArtifacts() throws Exception {
    Script.run(
        "spring-clean", Map.of(), "sh", "-ec", "rm -rf ~/.m2/repository/io/querator/*/" + VERSION);
  }

  @ParameterizedTest
  @ValueSource(strings = {NEWEST_BOOT, "4.0.0", "3.5.13", OLDEST_BOOT})
  @Execution(ExecutionMode.SAME_THREAD)
  void theSpringExampleRejectsABadAddressAndFinishesAMailWhenStopped(String boot) throws Exception {
    Path jar =
        build("spring-boot", boot, "plain", pom -> asTheGuideSays(boot, pom))
            .resolve("target/signup.jar");
    File log = Nodes.logs().resolve("spring-" + boot + ".log").toFile();
    try (QueratorClient client = QueratorClient.to(node.uri())) {
      TestQueue queue = new TestQueue(client, List.of(node.uri()), Duration.ofMinutes(1), 1);
      TestQueue dead = queue.deadAfter(3);
      List<String> command = new ArrayList<>(Nodes.java());
      command.addAll(
          List.of("-jar", jar.toString(), "--server.address=127.0.0.1", "--server.port=0"));
      command.addAll(List.of("--querator.url=" + node.uri(), "--querator.queue=" + queue.name()));
      command.add("--management.endpoint.health.show-details=always");
      command.add("--management.endpoints.web.exposure.include=health,metrics");
      Process application =
          new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log).start();
      try {
        String port = await().until(() -> STARTED.matcher(contentOf(log)), Matcher::find).group(1);
        await()
            .untilAsserted(() -> assertThat(get(port, "/actuator/health/querator")).contains("UP"));
        signUp(port, "ada@example.com");
        signUp(port, "nobody");
        await().until(() -> !dead.items().isEmpty());
        assertThat(get(port, "/actuator/metrics/querator.job")).contains("welcome-email");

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

  @Test
  @Execution(ExecutionMode.SAME_THREAD)
  void theOldestBootNamesTheDependencyThatItLacks() throws Exception {
    Path copy = build("spring-boot-kotlin", OLDEST_BOOT, "bare", SpringExamplesIT::withoutJackson);
    List<String> command = new ArrayList<>(List.of("sh", "-c", "! \"$@\"", "sh"));
    command.addAll(Nodes.java());
    command.addAll(List.of("-jar", copy + "/target/shop.jar", "--querator.url=" + node.uri()));

    Script.run("spring-bare", Map.of(), command.toArray(String[]::new));

    assertThat(Nodes.logs().resolve("spring-bare.log"))
        .content()
        .contains("APPLICATION FAILED TO START", ANNOTATIONS);
  }

  @Test
  @Execution(ExecutionMode.SAME_THREAD)
  void theKotlinExampleRunsAJob() throws Exception {
    Path copy = build("spring-boot-kotlin", NEWEST_BOOT, "plain", pom -> pom);
    List<String> command = new ArrayList<>(Nodes.java());
    command.addAll(List.of("-jar", copy + "/target/shop.jar", "--querator.url=" + node.uri()));

    Script.run("spring-kotlin", Map.of(), command.toArray(String[]::new));

    assertThat(Nodes.logs().resolve("spring-kotlin.log")).content().contains("Invoice(cents=1750)");
  }

  private static String withoutJackson(String pom) {
    return pom.replace("spring-boot-starter-jackson", "spring-boot-starter")
        .replaceFirst("(?s)<dependency>\\s*<groupId>tools.jackson.*?</dependency>", "");
  }

  private static String asTheGuideSays(String boot, String pom) {
    return boot.equals(OLDEST_BOOT)
        ? pom.replaceFirst("<dependencies>", "<dependencies>" + ANNOTATIONS)
        : pom;
  }

  /// Builds a copy of an example once, against the repository, and runs the example's own tests.
  private static Path build(String example, String boot, String variant, UnaryOperator<String> edit)
      throws Exception {
    Path copy = directory.resolve(example + "-" + boot + "-" + variant);
    if (Files.exists(copy)) {
      return copy;
    }
    Files.createDirectory(copy);
    Path source = Path.of("../../examples", example);
    String pom = Files.readString(source.resolve("pom.xml"));
    assertThat(pom).contains(NEWEST_BOOT);
    String repositories =
        "<repositories><repository><id>querator</id><url>%s</url></repository></repositories>"
            .formatted(directory.resolve("maven").toUri());
    Files.writeString(
        copy.resolve("pom.xml"),
        edit.apply(pom)
            .replace(NEWEST_BOOT, boot)
            .replace("webmvc-test", boot.startsWith("3.") ? "test" : "webmvc-test")
            .replace("webmvc", boot.startsWith("3.") ? "web" : "webmvc")
            .replaceAll("(<artifactId>querator.*\\s*<version>)[^<]+", "$1" + VERSION)
            .replace("<build>", repositories + "<build>"));
    Script.run(
        copy.getFileName().toString(),
        Nodes.withJava(
            Map.of(
                "SOURCE",
                source.toString(),
                "COPY",
                copy.toString(),
                "WEB_TEST",
                boot.startsWith("3.")
                    ? "org.springframework.boot.test.autoconfigure.web.servlet"
                    : "org.springframework.boot.webmvc.test.autoconfigure",
                "QUERATOR_COMMAND",
                Nodes.server(copy))),
        "sh",
        "-ec",
        """
        cp -R "$SOURCE/src" "$COPY"
        find "$COPY/src" -name '*WebTest.java' -exec sed -i.old "s/org.springframework.boot.webmvc.test.autoconfigure/$WEB_TEST/" {} +
        mvn --batch-mode -f "$COPY" '-Dtest=*Test,*IT' -Dsurefire.failIfNoSpecifiedTests=false -Dkotlin.compiler.daemon=false package
        """);
    return copy;
  }

  private static String get(String port, String path) throws Exception {
    try (HttpClient http = HttpClient.newHttpClient()) {
      URI uri = URI.create("http://127.0.0.1:" + port + path);
      return http.send(
              HttpRequest.newBuilder(uri).timeout(Patience.LIMIT).build(),
              HttpResponse.BodyHandlers.ofString())
          .body();
    }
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
