package io.querator.chaos.check;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.JobEntry;
import io.querator.chaos.history.JobEntry.Answer;
import io.querator.chaos.history.JobEntry.Cancel;
import io.querator.chaos.history.JobEntry.Delivery;
import io.querator.chaos.history.JobEntry.Role;
import io.querator.chaos.history.JobEntry.Source;
import io.querator.chaos.history.SagaEntry.Read;
import io.querator.chaos.history.SagaEntry.Stored;
import io.querator.chaos.history.Span;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The entries about one job.
final class JobEvidence {
  /// The job's parts, follow-ups and copies that were delivered.
  final List<JobEvidence> children = new ArrayList<>();

  /// In the order in which they ended.
  private final List<JobEntry> entries;

  private JobEvidence(List<JobEntry> entries) {
    this.entries =
        entries.stream().sorted(Comparator.comparingLong(entry -> entry.span().end())).toList();
  }

  static List<JobEvidence> of(List<Entry> history) {
    Map<String, JobEvidence> jobs = new TreeMap<>();
    Evidence.by(Evidence.all(history, JobEntry.class), JobEntry::job)
        .forEach((origin, entries) -> jobs.put(origin, new JobEvidence(entries)));
    for (JobEvidence job : jobs.values()) {
      JobEvidence parent = jobs.get(job.source().parent());
      if (parent != null) {
        parent.children.add(job);
      }
    }
    return List.copyOf(jobs.values());
  }

  String origin() {
    return entries.getFirst().job();
  }

  Source source() {
    return all(Delivery.class)
        .findFirst()
        .map(Delivery::source)
        .orElse(new Source(Role.ROOT, "", ""));
  }

  <T extends JobEntry> Stream<T> all(Class<T> kind) {
    return entries.stream().filter(kind::isInstance).map(kind::cast);
  }

  boolean has(Class<? extends JobEntry> kind) {
    return entries.stream().anyMatch(kind::isInstance);
  }

  /// Returns the entries that began after `span` had ended.
  <T extends JobEntry> Stream<T> after(Span span, Class<T> kind) {
    return all(kind).filter(entry -> span.before(entry.span()));
  }

  /// Returns the first accepted cancel. A cancel with an unknown outcome promises nothing.
  Optional<Cancel> cancel() {
    return all(Cancel.class).filter(Cancel::accepted).findFirst();
  }

  /// Returns the last status that `queue.wait` reported.
  String lastStatus() {
    return all(Answer.class).map(Answer::status).reduce("unknown", (_, later) -> later);
  }

  /// Returns the different values that were seen for a step or signal. A name that is missing in
  /// the final listing counts as an empty value.
  Set<String> values(String name) {
    return Stream.concat(
            all(Read.class).filter(read -> read.name().equals(name)).map(Read::value),
            all(Stored.class).map(stored -> stored.values().getOrDefault(name, "")))
        .collect(Collectors.toSet());
  }

  /// Adds a violation, with `others` and this job's entries as its evidence.
  void report(Findings findings, String problem, Entry... others) {
    findings.add(
        "job " + origin() + " " + problem,
        Stream.concat(Stream.of(others), entries.stream()).toList());
  }
}
