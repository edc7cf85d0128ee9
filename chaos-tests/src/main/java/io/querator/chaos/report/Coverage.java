package io.querator.chaos.report;

import io.querator.chaos.check.Rule;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// How many cases each rule about cancels, redrives and sagas has checked.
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

  String lines() {
    if (unchecked.size() == cases.size()) {
      return "\n  the rules about cancels, redrives and sagas had nothing to check";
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
