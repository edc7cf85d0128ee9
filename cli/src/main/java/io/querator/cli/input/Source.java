package io.querator.cli.input;

import io.querator.cli.text.UsageException;
import java.util.function.Consumer;

/// An opened input.
///
/// @param name of the file, for messages
/// @param recordChars the most characters that one record may have
/// @param notes receives what the user should know about how the input is read
record Source(String name, Lookahead text, int recordChars, Consumer<String> notes) {
  UsageException error(long line, String problem) {
    return new UsageException(name + ", line " + line + ": " + problem);
  }

  /// The same input, which fails at a line that is not JSON.
  Source asJsonLines(String advice) {
    Lookahead checked = new Lookahead(new JsonLines(text, name, advice), recordChars);
    return new Source(name, checked, recordChars, notes);
  }

  void note(String text) {
    notes.accept(name + ": " + text);
  }
}
