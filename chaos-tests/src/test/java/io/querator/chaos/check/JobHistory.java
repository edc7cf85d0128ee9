package io.querator.chaos.check;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.JobEntry.Action;
import io.querator.chaos.history.JobEntry.Answer;
import io.querator.chaos.history.JobEntry.Cancel;
import io.querator.chaos.history.JobEntry.Delivery;
import io.querator.chaos.history.JobEntry.Role;
import io.querator.chaos.history.JobEntry.Settlement;
import io.querator.chaos.history.JobEntry.Source;
import io.querator.chaos.history.Result;
import io.querator.chaos.history.SagaEntry.Read;
import io.querator.chaos.history.SagaEntry.Run;
import io.querator.chaos.history.Span;
import java.util.ArrayList;
import java.util.List;

/// A history of jobs that a test writes down. Each call takes 10 ms from the given millisecond.
abstract class JobHistory {
  final List<Entry> history = new ArrayList<>();

  static Span at(long millis) {
    return WrittenHistory.span(millis, millis + 10);
  }

  void deliver(long millis, String job) {
    deliver(millis, job, Role.ROOT, "");
  }

  /// The delivery's token is the name of its job.
  void deliver(long millis, String job, Role role, String parent) {
    history.add(new Delivery(at(millis), job, job, "", new Source(role, parent, parent)));
  }

  void settle(long millis, String job, Action action, Result result) {
    history.add(new Settlement(at(millis), job, job, action, result));
  }

  void cancel(long millis, String state) {
    history.add(new Cancel(at(millis), "job", "queue", true, state));
  }

  void answer(long millis, String status, String id) {
    history.add(new Answer(at(millis), "job", status, id));
  }

  void run(long millis, String id, String step, String value) {
    history.add(new Run(at(millis), "job", id, step, value, false));
  }

  void read(long millis, String name, String value) {
    history.add(new Read(at(millis), "job", name, value));
  }

  List<Rule> broken() {
    return Checker.check(history).violations().stream().map(Violation::rule).distinct().toList();
  }
}
