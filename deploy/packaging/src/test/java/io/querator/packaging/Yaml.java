package io.querator.packaging;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/// The documents of a YAML text, such as the manifests of a release.
record Yaml(List<JsonNode> documents) {
  private static final ObjectMapper TREES = new ObjectMapper();

  static Yaml parse(String text) {
    List<JsonNode> documents = new ArrayList<>();
    for (Object document : new Load(LoadSettings.builder().build()).loadAllFromString(text)) {
      if (document != null) {
        documents.add(TREES.valueToTree(document));
      }
    }
    return new Yaml(documents);
  }

  /// @param file within the checkout
  static Yaml read(String file) throws IOException {
    return parse(Files.readString(Shell.ROOT.resolve(file)));
  }

  /// The first manifest of a kind.
  JsonNode kind(String kind) {
    return documents.stream()
        .filter(document -> document.path("kind").asText().equals(kind))
        .findFirst()
        .orElseThrow(() -> new AssertionError("there is no " + kind));
  }

  JsonNode named(String name) {
    return documents.stream()
        .filter(document -> document.at("/metadata/name").asText().equals(name))
        .findFirst()
        .orElseThrow(() -> new AssertionError("there is no " + name));
  }

  /// The values of all fields of a name, at any depth.
  List<String> texts(String field) {
    return documents.stream()
        .flatMap(document -> document.findValuesAsText(field).stream())
        .toList();
  }
}
