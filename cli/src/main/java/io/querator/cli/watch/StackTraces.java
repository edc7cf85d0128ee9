package io.querator.cli.watch;

import io.querator.cli.shell.Words;
import java.util.List;
import java.util.stream.Stream;

/// Shortens an error to its messages. Java, JavaScript and Python all indent the frames of a stack
/// trace, but not the messages of an exception and its causes.
final class StackTraces {
  private static final String PYTHON_HEADING = "Traceback (most recent call last):";

  private StackTraces() {}

  /// Returns each message once, followed by a line that says how to see the rest.
  static List<String> folded(String error) {
    List<String> all = error.strip().lines().filter(line -> !line.isBlank()).toList();
    List<String> messages =
        all.stream()
            .filter(line -> !Character.isWhitespace(line.charAt(0)) && !line.equals(PYTHON_HEADING))
            .distinct()
            .toList();
    int hidden = all.size() - messages.size();
    if (hidden <= 1 || messages.isEmpty()) {
      return all;
    }
    String hint = "(--trace shows " + Words.count(hidden, "more line") + ")";
    return Stream.concat(messages.stream(), Stream.of(hint)).toList();
  }
}
