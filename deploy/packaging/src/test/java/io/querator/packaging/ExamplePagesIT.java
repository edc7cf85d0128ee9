package io.querator.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.storage.TestPorts;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Installs the SDKs and runs the example applications as their READMEs say, in a fresh clone. It
/// downloads packages from PyPI, npm and Maven Central. That is slow, so it starts early.
@Order(2)
@Tag("long")
final class ExamplePagesIT {
  private static final String VIRTUAL_ENVIRONMENT =
      "python3 -m venv ../venv && . ../venv/bin/activate && export PYTHONUNBUFFERED=1";

  @TempDir private Path directory;

  private Walkthrough open(String page) throws IOException {
    return new Walkthrough(ExamplePagesIT.class, page, directory);
  }

  @Test
  void installsThePythonSdk() throws IOException {
    try (Walkthrough reader = open("sdk/python/README.md")) {
      reader.shell().assumeInstalled("python3");
      reader.enterClone().shell().run(VIRTUAL_ENVIRONMENT, "cd ..");

      reader.replace("/path/to/querator", directory.resolve("clone").toString()).typeRest();

      reader.shell().run("python -I -c 'from querator import Worker'");
    }
  }

  @Test
  void runsTheExamples() throws IOException {
    try (Walkthrough reader = open("examples/README.md")) {
      Shell shell = reader.shell();
      shell.assumeInstalled("python3", "npm");
      reader.startNode().enterClone();
      int web = TestPorts.reserve();
      String mail = "127.0.0.1:" + TestPorts.reserve();
      shell.run(
          VIRTUAL_ENVIRONMENT,
          "export UVICORN_PORT=%1$d PORT=%1$d GUNICORN_CMD_ARGS=--bind=127.0.0.1:%1$d SMTP_SERVER=%2$s"
              .formatted(web, mail));
      reader.replace("aiosmtpd -n", "aiosmtpd -n -l " + mail);
      reader.replace(":8000/", ":" + web + "/").replace(":3000/", ":" + web + "/");

      runExample(reader, "curl localhost:8000/signup", "To: ada@example.com");
      runExample(reader, "curl localhost:8000/members", "Thank you for signing up.");
      runExample(reader, "node examples/commonjs/dist/main.js", "ada@example.com");
      // The other JavaScript examples begin with the same build of the SDK.
      reader.replace("(cd sdk/typescript && npm ci) && ", "");
      runExample(reader, "curl 127.0.0.1:3000", "making the report for 2030-01");
      runExample(reader, "curl 127.0.0.1:3000/orders", "wrote the receipt for order 17");
      reader.typeRest();
    }
  }

  private void runExample(Walkthrough reader, String lastCommand, String output) {
    reader.typeThrough(lastCommand);
    reader.awaitOutput(output);
    reader.stopServers();
    reader.shell().run("cd '" + directory.resolve("clone") + "'");
  }

  @Test
  void installsTheJavaClientAndRunsTheSpringExample() throws IOException {
    String repository = "export MAVEN_OPTS=-Dmaven.repo.local=" + directory.resolve("repository");
    try (Walkthrough reader = open("sdk/java/README.md")) {
      reader.enterClone().shell().run(repository);
      reader.typeRest();
    }
    try (Walkthrough reader = open("examples/spring-boot/README.md")) {
      Shell shell = reader.startNode().shell();
      int port = TestPorts.reserve();
      shell.run(
          repository,
          "export SERVER_ADDRESS=127.0.0.1 SERVER_PORT=" + port,
          "cd clone/examples/spring-boot");

      reader.replace("localhost:8080", "localhost:" + port).typeRest();

      reader.awaitOutput("welcomed ada@example.com at attempt 1");
      shell.eventually(() ->
          assertThat(shell.run("querator items email-queue-dead -o json"))
              .contains("not a mail address"));
    }
  }
}
