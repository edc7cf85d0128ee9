package io.querator.cli.input;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import io.querator.cli.shell.Json;
import io.querator.cli.text.UsageException;
import java.io.IOException;
import java.io.StringWriter;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/// One record for each element of a top-level array, and for each other top-level value. The
/// payload of a string is its text. Other values become compact JSON in which numbers are spelled
/// as in the input.
///
/// @param columns the keys whose values the records report
record JsonRecords(Source source, Set<String> columns) implements Records {
  private static final JsonFactory JSON = new JsonFactory();

  @Override
  public void read(Consumer<InputRecord> taker, Runnable idle) throws IOException {
    Set<String> unseen = new TreeSet<>(columns);
    boolean isEmpty = true;
    JsonParser parser = JSON.createParser(source.text());
    try (parser) {
      boolean inArray = false;
      for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
        if (token == (inArray ? JsonToken.END_ARRAY : JsonToken.START_ARRAY)) {
          inArray = !inArray;
        } else {
          InputRecord record = record(parser);
          unseen.removeAll(record.columns().keySet());
          isEmpty = false;
          taker.accept(record);
        }
      }
    } catch (JsonProcessingException e) {
      throw source.error(
          (e.getLocation() == null ? parser.currentLocation() : e.getLocation()).getLineNr(),
          Json.problem(e)
              + (columns.isEmpty() ? ". To make each line an item, use --format lines" : ""));
    }
    if (!isEmpty && !unseen.isEmpty()) {
      throw new UsageException(
          source.name() + ": no object has the key '" + unseen.iterator().next() + "'");
    }
  }

  private InputRecord record(JsonParser parser) throws IOException {
    int line = parser.currentTokenLocation().getLineNr();
    Map<String, String> values = new HashMap<>();
    boolean isText = parser.currentToken() == JsonToken.VALUE_STRING;
    String payload = isText ? parser.getText() : compact(parser, line, values);
    if (!UTF_8.newEncoder().canEncode(payload)) {
      throw source.error(line, "a string has half of a surrogate pair");
    }
    return new InputRecord(line, payload, !isText, values);
  }

  /// Copies the value that starts at the current token, and collects the requested columns.
  private String compact(JsonParser parser, int line, Map<String, String> values)
      throws IOException {
    StringWriter payload = new StringWriter();
    try (JsonGenerator writer = JSON.createGenerator(payload)) {
      Json.copyToken(parser, writer);
      while (!writer.getOutputContext().inRoot()) {
        JsonStreamContext written = writer.getOutputContext();
        boolean isColumn =
            parser.currentToken() == JsonToken.FIELD_NAME
                && written.getParent().inRoot()
                && columns.contains(parser.currentName());
        parser.nextToken();
        if (isColumn) {
          values.put(parser.currentName(), columnValue(parser, line));
        }
        Json.copyToken(parser, writer);
        if (payload.getBuffer().length() > source.recordChars()) {
          throw source.error(
              line,
              "this value is too large for one item. For an item per element, the array must be"
                  + " at the top level");
        }
      }
    }
    return payload.toString();
  }

  private String columnValue(JsonParser parser, int line) throws IOException {
    if (parser.currentToken().isStructStart()) {
      throw source.error(
          line, "'" + parser.currentName() + "' must be a string or a number for --column");
    }
    return parser.currentToken() == JsonToken.VALUE_NULL ? "" : parser.getText();
  }
}
