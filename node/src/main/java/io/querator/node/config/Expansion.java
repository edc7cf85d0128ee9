package io.querator.node.config;

import io.querator.settings.Placeholders;
import io.querator.settings.YamlText;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Expands the environment variables in the settings file unless `expand-variables` is off, and
/// reports every placeholder that stays in a value. Used by a single call of [SettingsReader].
record Expansion(Placeholders placeholders, List<Problem> problems, List<Problem> warnings) {
  private static final String SETTING = "expand-variables";

  /// A placeholder is easy to guess, and nothing else would fail if all nodes had the same one.
  private static final String NEVER_A_PLACEHOLDER = "cluster.secret";

  private static final Pattern VARIABLE = Pattern.compile("\\$\\{[^{}]++\\}");

  /// A path expands this by itself.
  private static final Pattern HOME = Pattern.compile("^\\$(HOME|\\{HOME\\})(?=$|[/\\\\])");

  /// @param values the values that are in effect, so that an overridden one needs no variable
  Map<String, Given> apply(Map<String, Given> values) {
    boolean isOn = isOn(values);
    Map<String, Given> result = new HashMap<>();
    new TreeMap<>(values)
        .forEach((key, given) -> {
          boolean expands = isOn && given.origin() instanceof Origin.InFile;
          reportPlaceholder(key, given, expands);
          if (expands && !given.text().isEmpty()) {
            expand(key, given).ifPresent(text -> result.put(key, new Given(text, given.origin())));
          } else {
            result.put(key, given);
          }
        });
    return result;
  }

  private static boolean isOn(Map<String, Given> values) {
    Given given = values.get(SETTING);
    try {
      return given == null || YamlText.parseBoolean(given.text());
    } catch (IllegalArgumentException e) {
      // The binder reports this value, together with all other invalid ones.
      return false;
    }
  }

  /// Returns empty after a problem, and for `${NAME:-}` without a value, which leaves the default.
  private Optional<String> expand(String key, Given given) {
    try {
      return Optional.of(placeholders.expand(given.text(), _ -> {}))
          .filter(text -> !text.isEmpty());
    } catch (IllegalArgumentException e) {
      problems.add(new Problem(given.origin(), key + ": " + e.getMessage()));
      return Optional.empty();
    }
  }

  private void reportPlaceholder(String key, Given given, boolean expands) {
    String text = HOME.matcher(given.text()).replaceFirst("");
    Optional<String> form =
        !expands && VARIABLE.matcher(text).find()
            ? Optional.of("${NAME}")
            : placeholders.foreignForm(text);
    String advice =
        given.origin() instanceof Origin.InFile
            ? "for an environment variable, write ${NAME}"
                + (expands ? "" : " and remove '" + SETTING + ": false'")
            : "only the settings file can refer to variables, so give the value itself";
    List<Problem> reports = key.equals(NEVER_A_PLACEHOLDER) ? problems : warnings;
    form.ifPresent(found ->
        reports.add(
            new Problem(
                given.origin(),
                "%s has a placeholder like %s, which is not replaced; %s"
                    .formatted(key, found, advice))));
  }
}
