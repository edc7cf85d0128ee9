package io.querator.cli.apply;

import io.querator.cli.shell.CommandFailure;
import io.querator.cli.shell.TerminalText;
import io.querator.cli.shell.Words;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Collects the mistakes in a file, so that they can be reported together.
final class Mistakes {
  private static final int SHOWN_MAX = 50;
  private static final int COLUMNS_MAX = 600;

  private record Mistake(int line, String text) {}

  private final String file;
  private final Set<Mistake> found = new LinkedHashSet<>();

  Mistakes(String file) {
    this.file = file;
  }

  /// @throws CommandFailure if there are too many mistakes to continue
  void add(int line, String text) {
    found.add(new Mistake(line, TerminalText.cut(text, COLUMNS_MAX)));
    if (found.size() >= SHOWN_MAX) {
      check();
    }
  }

  /// @throws CommandFailure if there is a mistake
  void check() {
    if (!found.isEmpty()) {
      throw failure();
    }
  }

  CommandFailure failure() {
    String count =
        (found.size() >= SHOWN_MAX ? "at least " : "") + Words.count(found.size(), "mistake");
    Stream<String> lines =
        found.stream()
            .sorted(Comparator.comparingInt(Mistake::line))
            .map(one -> file + ":" + one.line() + ": " + one.text());
    return CommandFailure.withLog(
        Stream.concat(Stream.of(file + " has " + count + ", so nothing was changed"), lines)
            .map(TerminalText::safe)
            .collect(Collectors.joining("\n")));
  }
}
