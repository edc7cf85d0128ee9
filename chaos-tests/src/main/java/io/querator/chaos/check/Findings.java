package io.querator.chaos.check;

import io.querator.chaos.history.Entry;
import java.util.ArrayList;
import java.util.List;

/// Collects the violations of one rule.
final class Findings {
  private final Rule rule;
  private final List<Violation> violations = new ArrayList<>();
  private long cases;

  Findings(Rule rule) {
    this.rule = rule;
  }

  Rule rule() {
    return rule;
  }

  /// Counts a situation in which the rule could have been violated.
  void countCase() {
    cases++;
  }

  long cases() {
    return cases;
  }

  void add(String text, Entry... evidence) {
    add(text, List.of(evidence));
  }

  void add(String text, List<? extends Entry> evidence) {
    violations.add(new Violation(rule, text, List.copyOf(evidence)));
  }

  List<Violation> violations() {
    return List.copyOf(violations);
  }
}
