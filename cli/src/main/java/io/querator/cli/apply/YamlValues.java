package io.querator.cli.apply;

import io.querator.cli.shell.CommandFailure;
import io.querator.client.Nearest;
import io.querator.settings.Placeholders;
import io.querator.settings.YamlText;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/// Reads mappings, lists and texts from YAML nodes. It resolves merge keys and environment
/// variables, and reports what is wrong instead of returning it.
///
/// The parser's own merging is not used, because it has no bound and hides duplicate keys.
final class YamlValues {

  private static final Set<String> NULLS = Set.of("", "~", "null", "Null", "NULL");
  private static final int MERGE_DEPTH_MAX = 20;

  /// Bounds what aliases and variables expand to, in characters. Each node counts as ten more.
  private static final int EXPANDED_MAX = 16 << 20;

  private static final int NODE_SIZE = 10;

  /// A value with its key and line. An element of a list has the key of that list.
  record Entry(String key, int line, Node value) {}

  private final YamlText text;
  private final Placeholders placeholders;
  private final Mistakes mistakes;

  /// Generated JSON can have thousands of mistakes in one long line, which is scanned only once.
  private final Map<Integer, String> adviceByLine = new HashMap<>();

  private long expanded;

  YamlValues(YamlText text, Map<String, String> environment, Mistakes mistakes) {
    this.text = text;
    placeholders = new Placeholders(environment);
    this.mistakes = mistakes;
  }

  static Entry entry(String key, Node node) {
    return new Entry(key, node.getStartMark().map(Mark::getLine).orElse(0) + 1, node);
  }

  static boolean isEmpty(Node node) {
    return node instanceof ScalarNode scalar
        && scalar.isPlain()
        && NULLS.contains(scalar.getValue());
  }

  /// Returns the entries of a mapping whose keys are names that the user has chosen.
  Collection<Entry> named(Entry mapping) {
    return entries(mapping, UnaryOperator.identity(), 0).values();
  }

  /// Returns the entries of a mapping of settings, by their names in the API. The spelling of the
  /// command line's options is accepted too.
  Map<String, Entry> settings(Entry mapping) {
    return entries(
        mapping,
        key -> key.equals("partitions") ? "requested_partitions" : key.replace('-', '_'),
        0);
  }

  private Map<String, Entry> entries(Entry parent, UnaryOperator<String> spelling, int depth) {
    Map<String, Entry> entries = new LinkedHashMap<>();
    if (!(parent.value() instanceof MappingNode mapping)) {
      if (!isEmpty(parent.value())) {
        report(
            parent,
            "expected 'key: value' lines %s, found %s"
                .formatted(
                    parent.key().isEmpty() ? "such as 'queues:'" : "below '" + parent.key() + "'",
                    YamlText.describe(parent.value())));
      }
      return entries;
    }
    if (depth > MERGE_DEPTH_MAX) {
      throw fatal(parent, "merge keys are nested more than 20 deep, or refer to themselves");
    }
    List<Entry> merged = new ArrayList<>();
    for (NodeTuple tuple : mapping.getValue()) {
      Entry key = entry("a key", tuple.getKeyNode());
      if (key.value() instanceof ScalarNode scalar
          && scalar.isPlain()
          && scalar.getValue().equals("<<")) {
        merged.addAll(elements(new Entry("<<", key.line(), tuple.getValueNode())));
        continue;
      }
      scalar(key)
          .map(spelling)
          .ifPresent(name -> {
            Entry first =
                entries.putIfAbsent(name, new Entry(name, key.line(), tuple.getValueNode()));
            if (first != null) {
              report(key, "'%s' is given twice, first in line %d".formatted(name, first.line()));
            }
          });
    }
    merged.forEach(source -> entries(source, spelling, depth + 1).forEach(entries::putIfAbsent));
    return entries;
  }

  /// Returns the elements of a list. A single value counts as a list of one.
  List<Entry> elements(Entry list) {
    List<Entry> elements =
        list.value() instanceof SequenceNode sequence
            ? sequence.getValue().stream().map(node -> entry(list.key(), node)).toList()
            : isEmpty(list.value()) ? List.of() : List.of(list);
    count(list, Math.max(1, elements.size()) * NODE_SIZE);
    return elements;
  }

  /// Returns a value as it is spelled, so `no` and `1.10` stay texts. Empty after a mistake.
  Optional<String> text(Entry entry) {
    return isEmpty(entry.value()) && !YamlText.hasCustomTag(entry.value())
        ? refuse(
            entry,
            entry.key()
                + " has no value; give one, write \"\" for an empty text, or remove the line")
        : scalar(entry);
  }

  private Optional<String> scalar(Entry entry) {
    count(entry, NODE_SIZE);
    if (!(entry.value() instanceof ScalarNode scalar)) {
      return refuse(
          entry,
          "%s must be a single value, found %s; put JSON in single quotes"
              .formatted(entry.key(), YamlText.describe(entry.value())));
    }
    count(entry, scalar.getValue().length());
    if (YamlText.hasCustomTag(scalar)) {
      return refuse(
          entry,
          "YAML tags are not supported; write ${NAME} for a variable, or put the value in quotes");
    }
    if (YamlText.hasTypographicQuotes(scalar)) {
      return refuse(entry, entry.key() + " is in quotes that YAML does not know");
    }
    return expand(entry, scalar.getValue());
  }

  private Optional<String> expand(Entry entry, String written) {
    placeholders
        .foreignForm(written)
        .ifPresent(form ->
            mistakes.warn(
                entry.line(),
                "%s has a placeholder like %s, which is used as it is written. For an environment variable, write ${NAME}."
                    .formatted(entry.key(), form)));
    try {
      return Optional.of(placeholders.expand(written, length -> count(entry, length)));
    } catch (IllegalArgumentException e) {
      return refuse(entry, String.valueOf(e.getMessage()));
    }
  }

  /// Reports the placeholders of other tools in a value, or in the entries of a list or mapping. In
  /// a URL or a credential they are never meant as text, and would replace a value that works.
  void refusePlaceholders(Entry entry) {
    for (Entry one : entry.value() instanceof MappingNode ? named(entry) : elements(entry)) {
      if (one.value() instanceof ScalarNode scalar) {
        placeholders
            .foreignForm(scalar.getValue())
            .ifPresent(form ->
                report(
                    one,
                    "%s has a placeholder like %s; write ${NAME} for an environment variable, which can also hold such a text"
                        .formatted(one.key(), form)));
      }
    }
  }

  private void count(Entry entry, int size) {
    expanded += size;
    if (expanded > EXPANDED_MAX) {
      throw fatal(entry, "the file is too large with its aliases and variables; split it");
    }
  }

  private CommandFailure fatal(Entry entry, String problem) {
    report(entry, problem);
    return mistakes.failure();
  }

  private Optional<String> refuse(Entry entry, String problem) {
    report(entry, problem);
    return Optional.empty();
  }

  void report(Entry entry, String problem) {
    mistakes.add(entry.line(), problem + adviceByLine.computeIfAbsent(entry.line(), text::advice));
  }

  void reportUnknown(Entry entry, Collection<String> known) {
    report(
        entry,
        "unknown key '"
            + entry.key()
            + "'; "
            + Nearest.to(entry.key(), known)
                .map(near -> "did you mean '" + near + "'?")
                .orElse("expected one of " + String.join(", ", known)));
  }
}
