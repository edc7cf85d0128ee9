package io.querator.node;

import io.querator.node.config.LogFormat;
import io.querator.node.config.NodeSettings;
import io.querator.node.config.Rendering;
import io.querator.node.config.SettingsReader;
import java.util.LinkedHashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/// Logs the effective settings without secrets, one line for each group.
final class SettingsLog {
  private static final Logger log = LoggerFactory.getLogger(Node.class);

  private SettingsLog() {}

  /// @param terminal whether the log goes to a terminal. A text log then leaves out the settings
  ///   that have their default values, which would bury the rest
  static void write(SettingsReader.Read read, boolean terminal) {
    log.atInfo()
        .addKeyValue("version", NodeVersion.text())
        .addKeyValue("java", Runtime.version())
        .addKeyValue("pid", ProcessHandle.current().pid())
        .addKeyValue("file", read.file() == null ? "none" : read.file())
        .log("starting");
    Map<String, LoggingEventBuilder> groups = new LinkedHashMap<>();
    NodeSettings settings = read.settings();
    Map<String, String> entries =
        terminal && settings.log().format() == LogFormat.TEXT
            ? Rendering.changedEntries(settings)
            : Rendering.entries(settings);
    entries.forEach((key, value) ->
        groups.compute(
            group(key), (_, line) -> (line == null ? log.atInfo() : line).addKeyValue(key, value)));
    groups.values().forEach(group -> group.log("settings"));
    read.warnings()
        .forEach(warning -> log.atWarn().addKeyValue("warning", warning).log("check the settings"));
    if (!read.unknownVariables().isEmpty()) {
      log.atWarn()
          .addKeyValue("names", String.join(", ", read.unknownVariables()))
          .log("ignoring environment variables that match no setting");
    }
  }

  private static String group(String key) {
    return key.indexOf('.') < 0 ? "" : key.substring(0, key.indexOf('.'));
  }
}
