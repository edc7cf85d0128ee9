package io.querator.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.querator.cli.ExitStatus;
import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.List;

/// Runs the usual commands in one JVM, from which `bin/aot-cache` learns what they load.
///
/// Each command loads all that is in the cache. So workers are left out: they need a fourth more
/// classes, and run for long.
public final class CommandTraining {
  private static final List<String> COMMANDS =
      List.of(
          "queues put a --lease-timeout 1m",
          "queues edit a --max-attempts 5",
          "queues",
          "queues info a",
          "produce a x -H a=b",
          "produce a",
          "import a",
          "items a",
          "tail a -e",
          "export a",
          "explain a",
          "check a --age 1h",
          "queues pause a",
          "top",
          "queues resume a",
          "redrive a-dead --dry-run",
          "schedules ls a",
          "push secret",
          "push rm a",
          "subscriptions ls a",
          "history a",
          "doctor",
          "keys",
          "api queues.list",
          "partitions list a",
          "cluster status",
          "queues clear a --yes",
          "queues rm a a-dead --yes",
          "queues --help");

  private CommandTraining() {}

  /// @param arguments the URL of a node that has no queues, and is thrown away afterwards
  public static void main(String[] arguments) throws InterruptedException {
    run(List.of("--help"));
    run(List.of("context", "ls"));
    for (String format : List.of("table", "json")) {
      for (String command : COMMANDS) {
        List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
        words.addAll(1, List.of("-o", format, "--url", arguments[0]));
        System.setIn(new ByteArrayInputStream("{\"utf8\": \"x\"}\n".getBytes(UTF_8)));
        run(words);
      }
    }
  }

  private static void run(List<String> words) throws InterruptedException {
    int status = Main.run(words);
    // these two object to a partition that is still being opened
    if (status != ExitStatus.OK
        && !(status == ExitStatus.FAILED && words.getFirst().matches("doctor|check"))) {
      throw new IllegalStateException("failed: " + words);
    }
  }
}
