package io.querator.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Generates a Go client from a node's OpenAPI document, and then runs, tests and lints the example
/// worker outside the checkout. It downloads the Go modules that `go.mod` pins.
@Tag("long")
final class GoWorkerIT {
  @Test
  void generatesRunsAndLintsTheExample(@TempDir Path directory) throws IOException {
    try (Walkthrough reader =
        new Walkthrough(GoWorkerIT.class, "examples/go-worker/README.md", directory)) {
      Shell shell = reader.shell();
      shell.assumeInstalled("go");
      // The shell has its own configuration directory, but Go needs this machine's module proxy.
      String configuration = System.getenv().getOrDefault("XDG_CONFIG_HOME", "");
      shell.run("export GOENV=$(XDG_CONFIG_HOME='%s' go env GOENV)".formatted(configuration));
      shell.run("mkdir examples", "cp -R \"$ROOT/examples/go-worker\" examples");

      reader.startNode().typeRest();

      assertThat(reader.awaitOutput("Hello, Ada")).containsPattern("enqueued \\w{27}");
      assertThat(shell.run("\"$(go env GOROOT)/bin/gofmt\" -l *.go")).isBlank();
      shell.run("go vet .");
    }
  }
}
