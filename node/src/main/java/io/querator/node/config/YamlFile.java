package io.querator.node.config;

import static io.querator.settings.YamlText.describe;

import io.querator.settings.YamlText;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/// Reads a YAML settings file. Scalars stay strings, which each setting parses by its own type.
final class YamlFile {
  private static final int MEBIBYTES_MAX = 1;
  private static final int ALIASES_MAX = 50;

  private final String name;
  private final YamlText text;
  private final Schema schema;
  private final List<Problem> problems;
  private final List<Problem> warnings;
  private final Map<String, Given> values = new HashMap<>();
  private final Map<String, Integer> lists = new HashMap<>();

  private YamlFile(
      String name, YamlText text, Schema schema, List<Problem> problems, List<Problem> warnings) {
    this.name = name;
    this.text = text;
    this.schema = schema;
    this.problems = problems;
    this.warnings = warnings;
  }

  /// @param problems collects the errors of individual keys
  /// @throws InvalidSettingsException if the file is unreadable or is not valid YAML
  static Given.Layer read(
      Path file, Schema schema, List<Problem> problems, List<Problem> warnings) {
    try {
      YamlText text = YamlText.read(() -> Files.newInputStream(file), MEBIBYTES_MAX);
      YamlFile yaml = new YamlFile(file.toString(), text, schema, problems, warnings);
      yaml.document().ifPresent(root -> yaml.readMembers(root, ""));
      return new Given.Layer(yaml.values, yaml.lists);
    } catch (YamlText.InvalidException e) {
      throw new InvalidSettingsException(
          new Origin.InFile(file.toString(), e.line(), e.column()), e.problem());
    }
  }

  /// Returns the only non-empty document. Editors and templates often leave empty ones behind.
  private Optional<Node> document() {
    List<Node> documents =
        text.documents(new CoreSchema(), ALIASES_MAX).stream().filter(one -> !isNull(one)).toList();
    documents.stream()
        .skip(1)
        .forEach(one ->
            report(one, "begins a second document; settings are one: remove the '---' above"));
    return documents.stream().findFirst();
  }

  /// Reads nested keys. `log: {level: debug}` and `log.level: debug` are equivalent.
  ///
  /// @param prefix the key prefix, which is empty or ends with a dot
  private void readMembers(Node node, String prefix) {
    if (isNull(node)) {
      return;
    }
    if (!(node instanceof MappingNode mapping)) {
      String where =
          prefix.isEmpty() ? "" : " below '" + prefix.substring(0, prefix.length() - 1) + "'";
      report(node, "expected keys%s, found %s".formatted(where, describe(node)));
      return;
    }
    Set<String> seen = new HashSet<>();
    for (NodeTuple tuple : mapping.getValue()) {
      String given = tuple.getKeyNode() instanceof ScalarNode scalar ? scalar.getValue() : "";
      String key = prefix + given.replace('_', '-');
      if (key.startsWith("x-")) {
        // Such a key only holds anchors.
        continue;
      }
      if (!schema.isValue(key) && !schema.isGroup(key)) {
        report(tuple.getKeyNode(), "unknown key '" + prefix + given + "'" + meant(key));
      } else if (!seen.add(key)) {
        report(tuple.getKeyNode(), "the key '" + key + "' is given twice");
      } else {
        read(tuple.getValueNode(), key);
      }
    }
  }

  private void read(Node node, String key) {
    if (schema.isValue(key)) {
      readValue(node, key);
    } else if (schema.isList(key) && !isNumbered(node)) {
      readList(node, key);
    } else {
      readMembers(node, key + ".");
    }
  }

  private void readValue(Node node, String key) {
    if (isNull(node)) {
      return;
    }
    if (!(node instanceof ScalarNode scalar)) {
      report(node, "expected a value of '%s', found %s".formatted(key, describe(node)));
      return;
    }
    if (YamlText.hasTypographicQuotes(scalar)) {
      report(node, "the value of '%s' is in quotes that YAML does not know".formatted(key));
      return;
    }
    // The parser itself gives a tag to `${NAME}`.
    if (YamlText.hasCustomTag(node) && !scalar.getValue().startsWith("${")) {
      warnings.add(
          new Problem(
              origin(node.getStartMark()),
              key
                  + " has a YAML tag, which is ignored, so the text after it is the value; remove the tag, or put the whole value in quotes"));
    }
    Given before = values.put(key, new Given(scalar.getValue(), origin(node.getStartMark())));
    if (before != null) {
      report(node, "the key '%s' is given twice, first at %s".formatted(key, before.origin()));
    }
  }

  private void readList(Node node, String key) {
    if (isNull(node)) {
      return;
    }
    if (!(node instanceof SequenceNode sequence)) {
      report(node, "expected a list below '%s', found %s".formatted(key, describe(node)));
      return;
    }
    lists.put(key, sequence.getValue().size());
    int index = 0;
    for (Node element : sequence.getValue()) {
      readMembers(element, key + "." + index++ + ".");
    }
  }

  /// Whether it names elements of a list, as in `0.url: embedded`.
  private static boolean isNumbered(Node node) {
    return node instanceof MappingNode mapping
        && !mapping.getValue().isEmpty()
        && mapping.getValue().getFirst().getKeyNode() instanceof ScalarNode first
        && first.getValue().matches("[0-9].*");
  }

  private String meant(String key) {
    return schema
        .meant(key, pattern -> pattern, schema.groups(), "")
        .map(near -> "; did you mean '" + near + "'?")
        .orElse("");
  }

  private static boolean isNull(Node node) {
    return node.getTag().equals(Tag.NULL);
  }

  private void report(Node node, String problem) {
    Origin.InFile origin = origin(node.getStartMark());
    problems.add(new Problem(origin, problem + text.advice(origin.line())));
  }

  private Origin.InFile origin(@Nullable Optional<Mark> mark) {
    if (mark == null || mark.isEmpty()) {
      return new Origin.InFile(name, 1, 1);
    }
    return new Origin.InFile(name, mark.get().getLine() + 1, mark.get().getColumn() + 1);
  }
}
