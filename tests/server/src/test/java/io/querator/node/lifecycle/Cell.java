package io.querator.node.lifecycle;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// One cell of `tests/life-cycle.json`: an operation on a job that a row describes.
record Cell(String operation, String row, boolean grouped) {
  static final ObjectMapper JSON = new ObjectMapper();
  static final JsonNode TABLE = read();

  private static JsonNode read() {
    try {
      return JSON.readTree(new File("../life-cycle.json"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static List<String> names(JsonNode object) {
    return object.propertyStream().map(Map.Entry::getKey).toList();
  }

  static List<String> operations() {
    return names(TABLE.path("operations"));
  }

  static List<Cell> of(String operation) {
    return names(TABLE.path("rows")).stream()
        .flatMap(row -> Stream.of(new Cell(operation, row, false), new Cell(operation, row, true)))
        .toList();
  }

  JsonNode definition() {
    return TABLE.path("operations").path(operation);
  }

  /// Returns the fields with which the job is produced.
  JsonNode job() {
    return (definition().has("job") ? definition() : TABLE)
        .path("job")
        .path(grouped ? "grouped" : "alone");
  }

  String phase() {
    return row.split(",", 2)[0];
  }

  List<String> history() {
    return TABLE.path("rows").path(row).valueStream().map(JsonNode::asText).toList();
  }

  String expected() {
    JsonNode special = definition().path("grouped").path(row);
    if (grouped && special.isTextual()) {
      return special.asText();
    }
    return definition()
        .path("cells")
        .propertyStream()
        .filter(rows -> rows.getValue().valueStream().anyMatch(each -> each.asText().equals(row)))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse("missing from the table");
  }

  @Override
  public String toString() {
    return operation + ": " + row + (grouped ? " (grouped)" : "");
  }
}
