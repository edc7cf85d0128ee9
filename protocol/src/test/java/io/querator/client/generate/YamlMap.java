package io.querator.client.generate;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.api.lowlevel.Present;
import org.snakeyaml.engine.v2.api.lowlevel.Serialize;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/// A mutable YAML mapping. It holds syntax nodes instead of values, so that whatever is copied from
/// the template keeps its quotes and its layout.
record YamlMap(MappingNode node) {
  YamlMap() {
    this(new MappingNode(Tag.MAP, new ArrayList<>(), FlowStyle.BLOCK));
  }

  static YamlMap parse(String yaml) {
    return new YamlMap((MappingNode) parseNode(yaml));
  }

  static Node parseNode(String yaml) {
    return new Compose(LoadSettings.builder().build()).composeString(yaml).orElseThrow();
  }

  static String text(Node scalar) {
    return ((ScalarNode) scalar).getValue();
  }

  List<String> keys() {
    return node.getValue().stream().map(entry -> text(entry.getKeyNode())).toList();
  }

  Optional<Node> remove(String key) {
    int index = keys().indexOf(key);
    return index < 0 ? Optional.empty() : Optional.of(node.getValue().remove(index).getValueNode());
  }

  /// Removes an entry that must exist, and returns its value.
  Node take(String key) {
    return remove(key).orElseThrow(() -> new IllegalArgumentException("'" + key + "' is missing"));
  }

  /// Returns the mapping under `key`, which stays in place.
  YamlMap map(String key) {
    return new YamlMap((MappingNode) node.getValue().get(keys().indexOf(key)).getValueNode());
  }

  YamlMap takeMap(String key) {
    return new YamlMap((MappingNode) take(key));
  }

  YamlMap put(String key, Node value) {
    if (keys().contains(key)) {
      throw new IllegalArgumentException("'" + key + "' is defined twice");
    }
    node.getValue().add(new NodeTuple(string(key), value));
    return this;
  }

  YamlMap put(String key, YamlMap value) {
    return put(key, value.node);
  }

  YamlMap put(String key, String value) {
    return put(key, string(value));
  }

  /// Adds an entry whose value is given in YAML syntax.
  YamlMap putYaml(String key, Object yaml) {
    return put(key, parseNode(yaml.toString()));
  }

  /// Moves all entries of `other` to the end of this mapping.
  YamlMap takeAll(YamlMap other) {
    other.keys().forEach(key -> put(key, other.take(key)));
    return this;
  }

  String print() {
    DumpSettings settings =
        DumpSettings.builder()
            .setSplitLines(false)
            .setIndicatorIndent(2)
            .setIndentWithIndicator(true)
            .build();
    return new Present(settings)
        .emitToString(new Serialize(settings).serializeOne(node).iterator());
  }

  private static Node string(String value) {
    return new ScalarNode(Tag.STR, value, ScalarStyle.PLAIN);
  }
}
