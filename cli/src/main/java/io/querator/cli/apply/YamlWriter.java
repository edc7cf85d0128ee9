package io.querator.cli.apply;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.cli.shell.TerminalText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Writes YAML that is safe to print on a terminal, and that YAML 1.1 and 1.2 read alike.
final class YamlWriter {
  private static final Pattern PLAIN =
      Pattern.compile(
          "(?i)(?!(null|true|false|yes|no|on|off|y|n)$)[a-z][\\w./-]*|\\d[\\dhm]*[hms]");
  private static final Pattern NOT_ALLOWED = Pattern.compile("[\\x{FEFF}\\x{FFFE}\\x{FFFF}]");

  private YamlWriter() {}

  static String text(JsonNode mapping) {
    return String.join("\n", lines(mapping)) + "\n";
  }

  private static List<String> lines(JsonNode node) {
    if (node.isEmpty()) {
      return List.of(scalar(node));
    }
    List<String> lines = new ArrayList<>();
    if (node.isArray()) {
      for (JsonNode element : node) {
        List<String> below = lines(element);
        lines.add("- " + below.getFirst());
        below.stream().skip(1).forEach(line -> lines.add("  " + line));
      }
    }
    for (Map.Entry<String, JsonNode> entry : node.properties()) {
      String key = quoted(entry.getKey()) + ":";
      if (entry.getValue().isEmpty()) {
        lines.add(key + " " + scalar(entry.getValue()));
      } else {
        lines.add(key);
        lines(entry.getValue()).forEach(line -> lines.add("  " + line));
      }
    }
    return lines;
  }

  private static String scalar(JsonNode node) {
    return switch (node.getNodeType()) {
      case OBJECT -> "{}";
      case ARRAY -> "[]";
      case BOOLEAN -> node.asText();
      case NUMBER -> node.decimalValue().stripTrailingZeros().toPlainString();
      default -> quoted(node.asText());
    };
  }

  private static String quoted(String text) {
    if (PLAIN.matcher(text).matches()) {
      return text;
    }
    String escaped = TerminalText.safe(text.replace("\\", "\\\\").replace("\"", "\\\""));
    return "\""
        + NOT_ALLOWED
            .matcher(escaped)
            .replaceAll(one -> "\\\\u" + Integer.toHexString(one.group().charAt(0)))
        + "\"";
  }
}
