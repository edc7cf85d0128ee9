package io.querator.chaos.check;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.ServiceCheck;
import java.util.List;
import java.util.stream.Stream;

/// The rules about the calls that must succeed during an operator's mistake, or after a repair.
final class ServiceRules {
  private ServiceRules() {}

  static List<Findings> check(List<Entry> history) {
    List<ServiceCheck> checks = Evidence.all(history, ServiceCheck.class);
    return Stream.of(ServiceCheck.Subject.values()).map(subject -> check(subject, checks)).toList();
  }

  private static Findings check(ServiceCheck.Subject subject, List<ServiceCheck> checks) {
    Findings findings = new Findings(rule(subject));
    for (ServiceCheck check : checks.stream().filter(one -> one.subject() == subject).toList()) {
      findings.countCase();
      List<String> failures = check.failures();
      if (!failures.isEmpty()) {
        findings.add(
            "%s (failed calls: %s)".formatted(failures.getFirst(), failures.size()), check);
      }
    }
    return findings;
  }

  private static Rule rule(ServiceCheck.Subject subject) {
    return switch (subject) {
      case OTHER_PARTITIONS -> Rule.A_FAULT_STAYS_WHERE_IT_IS;
      case SUCCESSOR -> Rule.A_REPLACED_PROCESS_STAYS_OUT;
      case NEW_PASSWORD -> Rule.A_NEW_PASSWORD_IS_USED;
      case FAILOVER -> Rule.A_REPAIRED_CLUSTER_FAILS_OVER;
      case CLAIMED_FAILOVER -> Rule.A_CLAIMED_FAILOVER_WORKS;
      case DUE_ITEM -> Rule.A_CLOCK_JUMP_IS_FOLLOWED;
    };
  }
}
