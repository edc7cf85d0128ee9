package io.querator.connectors.webhook;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;

/// Checks JSON without building a tree.
final class JsonText {
  static final JsonFactory JSON = new JsonFactory();

  private JsonText() {}

  /// Whether a text is exactly one JSON value.
  static boolean isValue(String text) {
    try (JsonParser parser = JSON.createParser(text)) {
      return parser.nextToken() != null && parser.skipChildren().nextToken() == null;
    } catch (IOException e) {
      return false;
    }
  }
}
