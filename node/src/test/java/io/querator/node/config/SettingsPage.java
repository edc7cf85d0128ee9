package io.querator.node.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Generates the tables of the settings reference from `querator.example.yaml`. The comment above a
/// key becomes its description, and each group of keys becomes a section.
final class SettingsPage {
  private static final Pattern KEY = Pattern.compile("( *(?:- )?)([a-z-]+): ?(.*)");
  private static final Pattern PAGE = Pattern.compile("docs/([a-z/-]+\\.md)");
  private static final String TABLE_HEAD = "\n| Setting | Default | Description |\n|---|---|---|\n";

  /// @param path the full key, such as `storages.0.url`
  private record Entry(String path, String value, String comment) {}

  private SettingsPage() {}

  static String tables(List<String> exampleFile) {
    StringBuilder page = new StringBuilder("## General\n" + TABLE_HEAD);
    for (Entry entry : entries(exampleFile)) {
      if (Schema.NODE.isValue(entry.path())) {
        page.append(
            "| `%s`<br>`QUERATOR_%s` | %s | %s |\n"
                .formatted(
                    entry.path(),
                    entry.path().toUpperCase(Locale.ROOT).replaceAll("[.-]", "_"),
                    entry.value().isEmpty() ? "not set" : "`" + entry.value() + "`",
                    entry.comment().replace("|", "\\|")));
      } else {
        page.append("\n## %s\n\n%s\n%s".formatted(entry.path(), entry.comment(), TABLE_HEAD));
      }
    }
    return page.toString();
  }

  private static List<Entry> entries(List<String> lines) {
    List<Entry> entries = new ArrayList<>();
    List<String> comment = new ArrayList<>();
    TreeMap<Integer, String> pathByIndent = new TreeMap<>();
    for (String line : lines) {
      if (line.strip().startsWith("#")) {
        comment.add(line.strip().substring(1).strip());
        continue;
      }
      Matcher key = KEY.matcher(line);
      if (key.matches()) {
        int indent = key.group(1).length();
        pathByIndent.tailMap(indent).clear();
        String path =
            pathByIndent.isEmpty()
                ? key.group(2)
                : child(pathByIndent.lastEntry().getValue(), key.group(2));
        pathByIndent.put(indent, path);
        String text = PAGE.matcher(String.join(" ", comment)).replaceAll("[$1](../$1)");
        entries.add(new Entry(path, key.group(3), text));
      }
      comment.clear();
    }
    return entries;
  }

  private static String child(String parent, String name) {
    return parent + (Schema.NODE.isList(parent) ? ".0." : ".") + name;
  }
}
