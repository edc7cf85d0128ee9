package io.querator.api.codec;

import static java.util.Objects.requireNonNull;

import java.util.LinkedHashMap;
import java.util.Map;

/// Advice that helps a person to fix a rejected request. It is sent in the response's `details`,
/// because the error messages themselves must not change. Each component may be empty.
///
/// @param field the JSON name of the invalid field, or the name of the invalid header
/// @param advice what is wrong, and how to fix it
/// @param example a valid value
public record Hint(String field, String advice, String example) {
  public static final Hint NONE = new Hint("", "", "");

  public Hint {
    requireNonNull(field, "field");
    requireNonNull(advice, "advice");
    requireNonNull(example, "example");
  }

  /// Returns the non-empty components as entries for `details`.
  public Map<String, String> details() {
    Map<String, String> details = new LinkedHashMap<>();
    details.put("field", field);
    details.put("advice", advice);
    details.put("example", example);
    details.values().removeIf(String::isEmpty);
    return details;
  }
}
