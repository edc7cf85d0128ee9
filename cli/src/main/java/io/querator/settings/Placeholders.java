package io.querator.settings;

import java.util.Map;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Expands `${NAME}` and `${NAME:-default}` in a value, and recognizes the placeholders of other
/// tools. Messages do not quote the value, which may be a secret.
public record Placeholders(Map<String, String> environment) {
  private static final Pattern VARIABLE =
      Pattern.compile("\\$\\$\\{|\\$\\{(?:(\\w++)(?::-([^{}]*+))?\\})?");

  /// A `$` in the middle of a word is more likely a part of a password.
  private static final Pattern SHELL = Pattern.compile("(?<![\\p{Alnum}$])\\$([A-Za-z_]\\w++)");

  private static final Pattern UPPER_CASE_NAME = Pattern.compile("[A-Z][A-Z0-9_]{2,}");
  private static final Pattern KUBERNETES = Pattern.compile("\\$\\(\\w++\\)");
  private static final Pattern TEMPLATE = Pattern.compile("\\{\\{[^{}]++\\}\\}");

  /// @param inserted gets the length of each value before it is inserted, and can throw to bound
  ///   the result
  /// @throws IllegalArgumentException if a variable is malformed or has no value
  public String expand(String written, IntConsumer inserted) {
    StringBuilder result = new StringBuilder();
    Matcher variable = VARIABLE.matcher(written);
    while (variable.find()) {
      String name = variable.group(1);
      if (variable.group().equals("${")) {
        throw new IllegalArgumentException(
            "expected ${NAME} or ${NAME:-default}; write $${ for a literal ${");
      }
      String set = name == null ? "${" : environment.getOrDefault(name, "");
      String value = set.isEmpty() ? variable.group(2) : set;
      if (value == null) {
        throw new IllegalArgumentException(
            "the environment variable " + name + " is not set, or is empty");
      }
      inserted.accept(value.length());
      variable.appendReplacement(result, Matcher.quoteReplacement(value));
    }
    return variable.appendTail(result).toString();
  }

  /// Returns what [#expand] turns into `text`.
  public static String escape(String text) {
    return text.replace("${", "$${");
  }

  /// Returns the form, such as `$NAME`, of a placeholder that [#expand] would leave in the value.
  public Optional<String> foreignForm(String written) {
    if (SHELL
        .matcher(written)
        .results()
        .map(match -> match.group(1))
        .anyMatch(
            name -> environment.containsKey(name) || UPPER_CASE_NAME.matcher(name).matches())) {
      return Optional.of("$NAME");
    }
    if (KUBERNETES.matcher(written).find()) {
      return Optional.of("$(NAME)");
    }
    return TEMPLATE.matcher(written).find() ? Optional.of("{{ name }}") : Optional.empty();
  }

  /// Hides the environment, which may contain secrets.
  @Override
  public String toString() {
    return "Placeholders";
  }
}
