package io.querator.node.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Reads settings from environment variables: `QUERATOR_` and the key in upper case, with `_` for
/// every `.` and `-`. A variable without a value counts as not set.
///
/// @param given the values that the variables set
/// @param unknown the variables that match no setting, with suggested corrections
record Variables(Given.Layer given, List<String> unknown) {
  static final String PREFIX = "QUERATOR_";

  /// The variable that names the settings file.
  static final String CONFIG = PREFIX + "CONFIG";

  private static final String URL = PREFIX + "URL";

  /// Variables of the launcher, the other commands and the SDKs, which the node ignores.
  private static final Set<String> OTHERS =
      Set.of(
          CONFIG,
          PREFIX + "JAVA_OPTS",
          PREFIX + "API_KEY",
          PREFIX + "ENDPOINT",
          URL,
          PREFIX + "COMMAND",
          PREFIX + "CONTEXT");

  /// The node also ignores the variables that `querator work` sets, and those of tests.
  private static final Pattern OTHER_FAMILIES =
      Pattern.compile(PREFIX + "(ITEM|HEADER|WORK|TEST)_.*");

  private static final Pattern DATABASE_URL =
      Pattern.compile(
          "(jdbc|postgres|postgresql|mysql|mariadb|mongodb|mongodb\\+srv):(//|[a-z]+://).*");

  Variables {
    unknown = List.copyOf(unknown);
  }

  static Variables read(Map<String, String> environment, Schema schema) {
    Map<String, Given> values = new HashMap<>();
    List<String> unknown = new ArrayList<>();
    new TreeMap<>(environment)
        .forEach((name, value) -> {
          if (name.equals(URL) && DATABASE_URL.matcher(value).matches()) {
            unknown.add(URL + " (did you mean " + name("storages.0.url") + "?)");
          }
          if (!name.startsWith(PREFIX)
              || value.isEmpty()
              || OTHERS.contains(name)
              || OTHER_FAMILIES.matcher(name).matches()) {
            return;
          }
          schema
              .key(name, Variables::name)
              .ifPresentOrElse(
                  key -> values.put(key, new Given(value, new Origin.Variable(name))),
                  () -> unknown.add(name + suggestion(name, schema)));
        });
    return new Variables(new Given.Layer(values, Map.of()), unknown);
  }

  private static String suggestion(String name, Schema schema) {
    return schema
        .meant(name, Variables::name, OTHERS, PREFIX)
        .map(near -> " (did you mean " + near + "?)")
        .orElse("");
  }

  /// Returns the environment variable for a setting's key.
  static String name(String key) {
    return PREFIX + key.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_');
  }
}
