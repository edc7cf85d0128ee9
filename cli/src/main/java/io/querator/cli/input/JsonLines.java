package io.querator.cli.input;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.querator.cli.shell.Json;
import io.querator.cli.text.UsageException;
import io.querator.client.Limits;
import java.io.IOException;
import java.io.Reader;
import java.util.Locale;

/// Passes on the text of a JSON Lines file unchanged. It throws a [UsageException] before it passes
/// on the end of a line that is neither blank nor one JSON value.
public final class JsonLines extends Reader {
  /// Leaves room for the largest item, even if each of its bytes is escaped with six characters.
  private static final int LINE_CHARS_MAX = 7 * Limits.PRODUCE_BODY.bytes();

  private static final JsonFactory JSON =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNumberLength(LINE_CHARS_MAX)
                  .maxNameLength(LINE_CHARS_MAX)
                  .build())
          .build();

  private final Reader text;
  private final String name;
  private final String advice;
  private final StringBuilder line = new StringBuilder();
  private long number = 1;

  /// @param text whose lines end with LF
  /// @param name the file name, for messages
  /// @param advice is appended to the message about an invalid line
  public JsonLines(Reader text, String name, String advice) {
    this.text = text;
    this.name = name;
    this.advice = advice;
  }

  /// Whether the extension of a file says that it has this format.
  public static boolean hasExtension(String name) {
    String lower = name.toLowerCase(Locale.ROOT);
    return lower.endsWith(".jsonl") || lower.endsWith(".ndjson");
  }

  @Override
  public int read(char[] into, int offset, int length) throws IOException {
    int read = text.read(into, offset, length);
    if (read < 0) {
      endLine();
    }
    for (int i = offset; i < offset + read; i++) {
      if (into[i] == '\n') {
        endLine();
      } else if (line.append(into[i]).length() > LINE_CHARS_MAX) {
        throw error("this line is too large for one item");
      }
    }
    return read;
  }

  private void endLine() throws IOException {
    String json = line.toString();
    if (!json.isBlank()) {
      check(json);
    }
    line.setLength(0);
    number++;
  }

  private void check(String json) throws IOException {
    try (JsonParser parser = JSON.createParser(json)) {
      parser.nextToken();
      if (parser.skipChildren().nextToken() != null) {
        throw new JsonParseException(parser, "a second value follows the first");
      }
    } catch (JsonProcessingException e) {
      throw error(Json.problem(e));
    }
  }

  private UsageException error(String problem) {
    return new UsageException(
        "%s, line %d: %s. Each line of this file must be one JSON value%s"
            .formatted(name, number, problem, advice));
  }

  @Override
  public void close() throws IOException {
    text.close();
  }
}
