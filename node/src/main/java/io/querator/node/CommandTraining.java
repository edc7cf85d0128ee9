package io.querator.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.querator.cli.shell.ExitStatus;
import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.List;

/// Runs common commands in one JVM, so that `bin/aot-cache` can record the classes they load.
///
/// Every command loads the whole cache. Worker commands are left out, because they need a quarter
/// more classes and run so long that their startup time does not matter.
public final class CommandTraining {
  private static final List<String> COMMANDS =
      List.of(
          "queues put a --lease-timeout 1m",
          "queues edit a --max-attempts 5 --keep 1h",
          "queues",
          "queues info a",
          "definitions a",
          "apply -",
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
          "produce a x --alias j",
          "signal a --alias j go",
          "checkpoints a --alias j",
          "parts a --alias j",
          "repair a --alias j",
          "reschedule a --alias j --delay 1h",
          "cancel a --alias j",
          "history a",
          "erase --tenant t --yes",
          "doctor",
          "keys",
          "api queues.list",
          "partitions list a",
          "storages list",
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
        String input =
            command.startsWith("apply")
                ? "queues: {a: {max_attempts: 6}}\n"
                : "{\"utf8\": \"x\"}\n";
        System.setIn(new ByteArrayInputStream(input.getBytes(UTF_8)));
        run(words);
      }
    }
  }

  private static void run(List<String> words) throws InterruptedException {
    int status = Main.run(words);
    // These two commands fail while a partition is still opening.
    if (status != ExitStatus.OK
        && !(status == ExitStatus.FAILED && words.getFirst().matches("doctor|check"))) {
      throw new IllegalStateException("failed: " + words);
    }
  }
}
