package io.querator.sdk;

import static io.querator.sdk.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.work.LocalNode;
import io.querator.sdk.SqsGuide.Recipe;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/// Runs the recipes of `docs/guides/sqs.md` with unchanged clients, against a node with API keys.
final class SqsClientsIT {
  /// Versions that still use the Query protocol.
  private static final String OLD_BOTO3 =
      "constraints=sqs-query\npip install boto3==1.28.80 botocore==1.31.80";

  private static final String OLD_CELERY =
      OLD_BOTO3 + " 'celery[sqs]==5.3.6' kombu==5.3.4 pycurl==7.49.1";

  @TempDir private static Path home;
  @AutoClose private static LocalNode node;
  @AutoClose private static SqsQueues queues;
  private static Map<String, String> credentials;

  @TempDir private Path directory;

  @BeforeAll
  static void start() throws Exception {
    Path command =
        Files.writeString(
            home.resolve("with-keys"),
            "#!/bin/sh\nQUERATOR_ACCESS_ADMIN_KEY=%s exec '%s' \"$@\"\n"
                .formatted(SqsGuide.ADMIN_KEY, Nodes.server(home)));
    assertThat(command.toFile().setExecutable(true)).isTrue();
    node = LocalNode.start(command.toString());
    queues = new SqsQueues(node.uri());
    credentials = SqsGuide.createCredentials("clients", home, node.uri());
  }

  @Test
  @ResourceLock("resize")
  void boto3WithTheJsonProtocol() throws Exception {
    checkBoto3("json", Recipe.of("boto3").setup());
  }

  @Test
  @Tag("long")
  @ResourceLock("resize")
  void boto3WithTheQueryProtocol() throws Exception {
    checkBoto3("query", OLD_BOTO3);
  }

  private void checkBoto3(String protocol, String install) throws Exception {
    SqsGuide guide = guide("boto3-" + protocol);
    guide.install(install);
    Recipe recipe = Recipe.of("boto3");

    assertThat(guide.start("run", recipe.commands()).finish().lines())
        .containsExactlyElementsOf(recipe.output());

    await().until(() -> queues.isEmpty("resize") && queues.isEmpty("resize-dead"));
    String printProtocol =
        "python -c 'import boto3; print(boto3.client(\"sqs\").meta.service_model.protocol)'";
    assertThat(guide.start("protocol", printProtocol).finish()).isEqualToIgnoringNewLines(protocol);
  }

  @Test
  @Tag("long")
  @ResourceLock("celery")
  void celery() throws Exception {
    checkCelery(guide("celery"), Recipe.of("Celery").setup());
  }

  @Test
  @Tag("long")
  @ResourceLock("celery")
  void celeryWithTheQueryProtocol() throws Exception {
    checkCelery(guide("celery-query"), OLD_CELERY);
  }

  private static void checkCelery(SqsGuide guide, String install) throws Exception {
    guide.install(install);
    try (Terminal worker = run(guide, Recipe.of("Celery"), "celery")) {
      // The worker holds a task until its countdown ends. The message becomes visible again in the
      // meantime, so the worker deletes it with an outdated receipt handle.
      queues.setVisibilityTimeout("celery", Duration.ofSeconds(1));
      String send = "import tasks; tasks.welcome.apply_async(['eve@example.com'], countdown=5)";
      guide.start("countdown", "cd examples/sqs/celery\npython -c \"" + send + "\"").finish();

      awaitDone(worker, List.of("welcomed eve@example.com at attempt 1"), "celery");
    }
    queues.delete("celery");
  }

  @Test
  @Tag("long")
  void sqsConsumer() throws Exception {
    SqsGuide guide = guide("sqs-consumer");
    Recipe recipe = Recipe.of("sqs-consumer");
    guide.install(recipe.setup());

    run(guide, recipe, "reports").close();

    List<String> runs =
        List.of(
            "running m1 at attempt 1",
            "running m2 at attempt 1",
            "running m3 at attempt 1",
            "running m1 at attempt 2");
    Recipe fifo = new Recipe("", "node examples/sqs/sqs-consumer/fifo.js", runs);
    try (Terminal consumers = run(guide, fifo, "steps.fifo")) {
      assertThat(consumers.output().lines().filter(line -> line.startsWith("running ")))
          .containsExactlyInAnyOrderElementsOf(runs);
    }
  }

  @Test
  @Tag("long")
  void springCloudAwsWithAFifoQueue() throws Exception {
    SqsGuide guide = guide("spring");
    Recipe recipe = Recipe.of("Spring Cloud AWS");
    guide.install(recipe.setup());

    try (Terminal application = run(guide, recipe, "payments.fifo")) {
      assertThat(application.output()).containsSubsequence(recipe.output());
    }
  }

  @Test
  @Tag("long")
  void awsCli() throws Exception {
    SqsGuide guide = guide("cli");
    Recipe recipe = Recipe.of("AWS CLI");
    guide.install(recipe.setup());

    assertThat(guide.start("run", recipe.commands()).finish().lines())
        .containsExactlyElementsOf(recipe.output());

    String withWrongSecret =
        "! AWS_SECRET_ACCESS_KEY=wrong aws --endpoint-url http://localhost:2319 sqs list-queues";
    assertThat(guide.start("wrong-secret", withWrongSecret).finish())
        .contains("(SignatureDoesNotMatch)");
  }

  @Test
  @Tag("long")
  void theFirstExamplesWorkOnANodeWithoutKeys() throws Exception {
    Nodes.command(directory);
    try (LocalNode open = LocalNode.start(Nodes.server(directory))) {
      SqsGuide guide = new SqsGuide("open", directory, open.uri(), SqsGuide.DUMMY_CREDENTIALS);
      guide.install(Recipe.of("AWS CLI").setup());

      for (Recipe recipe :
          List.of(Recipe.on("README.md", "Use it in place of Amazon SQS"), Recipe.of("Try it"))) {
        String script =
            "export QUERATOR_URL=%s\n%s\n%s"
                .formatted(open.uri(), recipe.setup(), recipe.commands());
        assertThat(
                guide
                    .start("run", script)
                    .finish()
                    .replace(open.uri().toString(), "http://localhost:2319"))
            .containsSubsequence(recipe.output());
      }
    }
  }

  @Test
  @Tag("long")
  void thePythonExamplesPassTheTypeChecker() throws Exception {
    guide("mypy")
        .install(
            Recipe.of("Celery").setup()
                + """

                pip install mypy==2.5.0 celery-types==0.26.0 types-boto3==1.45.13 types-boto3-sqs==1.43.0
                mypy --strict examples/sqs/boto3 examples/sqs/celery
                """);
  }

  @Test
  @Tag("long")
  void theJavaScriptExamplePassesTheTypeChecker() throws Exception {
    guide("tsc")
        .install(
            Recipe.of("sqs-consumer").setup()
                + "\nnpm --prefix examples/sqs/sqs-consumer run check");
  }

  private SqsGuide guide(String name) {
    return new SqsGuide(name, directory, node.uri(), credentials);
  }

  /// Starts a recipe whose last command keeps running, and waits until it has done its work.
  private static Terminal run(SqsGuide guide, Recipe recipe, String queue) throws IOException {
    Terminal terminal = guide.start("run", recipe.commands());
    try {
      awaitDone(terminal, recipe.output(), queue);
      return terminal;
    } catch (IOException | RuntimeException | AssertionError e) {
      terminal.close();
      throw e;
    }
  }

  private static void awaitDone(Terminal terminal, List<String> lines, String queue)
      throws IOException {
    terminal.awaitOutput(output -> assertThat(output).contains(lines));
    await().until(() -> queues.isEmpty(queue));
    assertThat(terminal.output()).doesNotContain("ERROR", "CRITICAL", "Traceback");
  }
}
