package io.querator.runner;

import java.io.PrintStream;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Condenses Maven's output to a line for each module and each integration test, with the time
/// since the start.
final class Progress {
  private static final int DOWNLOADS_PER_LINE = 100;
  private static final Pattern MODULE =
      Pattern.compile("Building Querator :: (\\S+).*(\\[\\d+/\\d+])");
  private static final Pattern RESULT = Pattern.compile("^\\[\\w+] (Tests run: [1-9].*)");

  private final PrintStream out;
  private final long startNanos = System.nanoTime();
  private int downloads;

  Progress(PrintStream out) {
    this.out = out;
  }

  void follow(Stage stage, String line) {
    Matcher module = MODULE.matcher(line);
    Matcher result = RESULT.matcher(line);
    if (stage == Stage.COMPATIBILITY) {
      print(line);
    } else if (module.find()) {
      print("Building " + module.group(1) + " " + module.group(2));
    } else if (result.find()) {
      print("  " + result.group(1).replaceAll(", \\w+: 0(?=,|$)|io\\.querator\\.", ""));
    } else if (line.contains("Downloaded from") && ++downloads % DOWNLOADS_PER_LINE == 0) {
      print("  " + downloads + " files downloaded");
    }
  }

  void print(String line) {
    Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
    out.printf("%3d:%02d  %s%n", elapsed.toMinutes(), elapsed.toSecondsPart(), line);
  }
}
