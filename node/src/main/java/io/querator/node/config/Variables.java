package io.querator.node.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Reads settings from environment variables: `QUERATOR_` and the key in upper case, with `_` for
/// every `.` and `-`. A variable without a value counts as not set.
///
/// @param given the values that the variables set
/// @param unknown the variables that match no setting, and resemble none
record Variables(Given.Layer given, List<String> unknown) {
  static final String PREFIX = "QUERATOR_";

  /// The variable that names the settings file.
  static final String CONFIG = PREFIX + "CONFIG";

  /// Variables of the launcher, the other commands and the SDKs, which the node ignores.
  private static final Set<String> OTHERS =
      Set.of(
          CONFIG,
          PREFIX + "JAVA_OPTS",
          PREFIX + "API_KEY",
          PREFIX + "ENDPOINT",
          PREFIX + "URL",
          PREFIX + "COMMAND",
          PREFIX + "CONTEXT");

  /// The node also ignores the variables that `querator work` sets, and those of tests.
  private static final Pattern OTHER_FAMILIES =
      Pattern.compile(PREFIX + "(ITEM|HEADER|WORK|TEST)_.*");

  /// Kubernetes gives each pod such assignments for every Service whose name begins with ours.
  private static final Pattern KUBERNETES_SERVICE =
      Pattern.compile("\\w+_(SERVICE_HOST=|SERVICE_PORT\\w*=|PORT_\\d+_\\w+=|PORT=\\w+://).*");

  private static final Pattern DATABASE_URL =
      Pattern.compile(
          "(jdbc|postgres|postgresql|mysql|mariadb|mongodb|mongodb\\+srv):(//|[a-z]+://).*");

  Variables {
    unknown = List.copyOf(unknown);
  }

  /// A variable that seems to be meant for a setting is a problem, because a node that ignored it
  /// might run without authentication, or on the embedded database.
  ///
  /// @param inFile the values of the settings file, which may refer to any variable
  static Variables read(
      Map<String, String> environment, Given.Layer inFile, Schema schema, List<Problem> problems) {
    Map<String, Given> values = new HashMap<>();
    List<String> unknown = new ArrayList<>();
    new TreeMap<>(environment)
        .forEach((name, value) -> {
          if (!name.startsWith(PREFIX) || value.isEmpty()) {
            return;
          }
          Origin origin = new Origin.Variable(name);
          Optional<String> key = schema.key(name, Variables::name);
          if (key.isPresent()) {
            values.put(key.get(), new Given(value, origin));
          } else if (!hasAnotherUse(name, value) && !isUsedBy(inFile, name)) {
            meant(name, value, schema)
                .ifPresentOrElse(
                    near ->
                        problems.add(
                            new Problem(
                                origin,
                                "there is no such setting; did you mean %s? Rename the variable, or unset it"
                                    .formatted(near))),
                    () -> unknown.add(name));
          }
        });
    return new Variables(new Given.Layer(values, Map.of()), unknown);
  }

  private static boolean hasAnotherUse(String name, String value) {
    return (OTHERS.contains(name) && !DATABASE_URL.matcher(value).matches())
        || OTHER_FAMILIES.matcher(name).matches()
        || KUBERNETES_SERVICE.matcher(name + "=" + value).matches();
  }

  private static boolean isUsedBy(Given.Layer inFile, String name) {
    Pattern use = Pattern.compile(Pattern.quote("${" + name) + "[:}]");
    return inFile.values().values().stream().anyMatch(given -> use.matcher(given.text()).find());
  }

  private static Optional<String> meant(String name, String value, Schema schema) {
    return schema
        .meant(name, Variables::name, OTHERS, PREFIX)
        .filter(near -> !near.equals(name))
        .or(() ->
            Optional.of(name("storages.0.url")).filter(_ -> DATABASE_URL.matcher(value).matches()));
  }

  /// Returns the environment variable for a setting's key.
  static String name(String key) {
    return PREFIX + key.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_');
  }
}
