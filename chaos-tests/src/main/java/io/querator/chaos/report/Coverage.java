package io.querator.chaos.report;

import io.querator.chaos.check.Rule;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// How many cases each rule of a group has checked.
///
/// @param unchecked the rules without a case, about which the run shows nothing
public record Coverage(Map<Rule, Long> cases, List<Rule> unchecked) {
  static Coverage of(Map<Rule, Long> cases) {
    return new Coverage(
        new TreeMap<>(cases),
        cases.entrySet().stream()
            .filter(one -> one.getValue() == 0)
            .map(Map.Entry::getKey)
            .sorted()
            .toList());
  }

  /// @param subject what the rules are about
  String lines(String subject) {
    if (unchecked.size() == cases.size()) {
      return "\n  the rules about " + subject + " had nothing to check";
    }
    StringBuilder text = new StringBuilder();
    cases.forEach((rule, count) ->
        text.append("\n  ")
            .append(rule)
            .append(
                count == 0
                    ? " had nothing to check"
                    : " checked " + count + (count == 1 ? " case" : " cases")));
    return text.toString();
  }
}
