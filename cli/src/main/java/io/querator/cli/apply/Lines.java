package io.querator.cli.apply;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The line of a definition, and the lines of the keys below it.
record Lines(int line, Map<String, Lines> keys) {
  /// Matches errors such as `lease timeout is too long; …` and `flow is invalid; rate must …`.
  private static final Pattern ERROR =
      Pattern.compile(
          "(?s)(?:tenant ('.*?')|([\\w ]+?)(?: field)?) (?:is|does|cannot) [^;]*(?:; (\\w+))?");

  Lines(int line) {
    this(line, new LinkedHashMap<>());
  }

  /// Returns the line of the key that a node's error is about, or else that of the definition.
  int of(String error) {
    Matcher words = ERROR.matcher(error);
    if (!words.lookingAt()) {
      return line;
    }
    String key = words.group(1) != null ? words.group(1) : words.group(2).replace(' ', '_');
    Lines subject = find(key.equals("partitions") ? "requested_partitions" : key).orElse(this);
    return subject.keys.getOrDefault(words.group(3), subject).line;
  }

  private Optional<Lines> find(String key) {
    return Optional.ofNullable(keys.get(key))
        .or(() -> keys.values().stream().flatMap(below -> below.find(key).stream()).findFirst());
  }
}
