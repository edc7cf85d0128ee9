package io.querator.cli.apply;

import io.querator.cli.shell.CommandFailure;
import io.querator.cli.shell.TerminalText;
import io.querator.cli.shell.Words;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Collects the mistakes and warnings of a file, so that they can be reported together.
final class Mistakes {
  private static final int SHOWN_MAX = 50;
  private static final int COLUMNS_MAX = 600;

  private record Mistake(int line, String text) {}

  private final String file;
  private final Set<Mistake> found = new LinkedHashSet<>();
  private final Set<String> warnings = new LinkedHashSet<>();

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

  /// Records something that is valid, but probably not what the author meant.
  void warn(int line, String text) {
    warnings.add(
        TerminalText.safe(
            warnings.size() < SHOWN_MAX
                ? file + ":" + line + ": " + TerminalText.cut(text, COLUMNS_MAX)
                : file + ": Further warnings are not shown."));
  }

  List<String> warnings() {
    return List.copyOf(warnings);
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
