package io.querator.chaos.report;

import io.querator.chaos.check.Checker;
import io.querator.chaos.check.Rule;
import java.util.Map;
import java.util.TreeMap;

/// The share of the leased items that the rules with exemptions have checked in full.
///
/// @param leases how often the basic clients and those of single attempts have leased an item,
///   outside of bursts and flow control
public record LeaseCoverage(long leases, Map<Rule, Long> checked) {
  static LeaseCoverage of(Checker.Verdict verdict) {
    return new LeaseCoverage(verdict.leases(), new TreeMap<>(verdict.checkedLeases()));
  }

  String lines() {
    StringBuilder text = new StringBuilder();
    checked.forEach((rule, count) ->
        text.append(
            "\n  %s checked %s of %s leases (%s %%)"
                .formatted(rule, count, leases, 100 * count / leases)));
    return text.toString();
  }
}
