package io.querator.chaos.workflow;

import static io.querator.chaos.workflow.WorkflowQueues.EVENTS;
import static io.querator.chaos.workflow.WorkflowQueues.EXTRACT;
import static io.querator.chaos.workflow.WorkflowQueues.FOREVER;
import static io.querator.chaos.workflow.WorkflowQueues.LOAD;
import static io.querator.chaos.workflow.WorkflowQueues.PUBLISH;
import static io.querator.chaos.workflow.WorkflowQueues.REPORTS;
import static io.querator.chaos.workflow.WorkflowQueues.SAGAS;
import static io.querator.chaos.workflow.WorkflowQueues.SAGA_STEPS;
import static io.querator.chaos.workflow.WorkflowQueues.SEGMENTS;
import static io.querator.chaos.workflow.WorkflowQueues.TRANSFORM;
import static io.querator.chaos.workflow.WorkflowQueues.VIDEOS;
import static java.util.stream.Collectors.joining;

import io.querator.chaos.history.Attempt;
import io.querator.chaos.history.Attempt.Action;
import io.querator.chaos.history.Attempt.Decision;
import io.querator.chaos.history.Attempt.Sent;
import io.querator.chaos.history.WaitAnswer;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// The five programs of a run: a report with progress, a pipeline, a join, a saga, and events in a
/// topic. An instance handles one attempt.
///
/// A payload is a path, such as `17` for the first item of video 17, and `17/1/0` for a part of one
/// of its parts. A follow-up or part also has `@` and the token of the attempt that sent it. What a
/// handler does depends only on the path, so the correct result is known from the start.
final class Programs {
  private static final int PROGRAMS = 5;

  /// One in so many reports, videos and sagas has an item that is rejected.
  private static final int FAILING_EVERY = 7;

  private static final int FAILING_REMAINDER = 3;
  private static final int QUARTERS = 4;
  private static final Duration QUARTER = Duration.ofMillis(400);
  private static final int PAGES_MAX = 5;

  /// Documents share groups, so that the order of different calls is checked too.
  private static final int GROUPS = 4;

  /// One in so many videos has [#LONG_VIDEO_SEGMENTS] parts. The others are trees.
  private static final int LONG_VIDEO_EVERY = 30;

  private static final int LONG_VIDEO_REMAINDER = 5;
  private static final int LONG_VIDEO_SEGMENTS = 1_000;
  private static final int TREE_DEPTH = 3;
  private static final int TREE_WIDTH = 2;

  /// One in so many sagas has a payment that takes longer than the timeout of its split.
  private static final int SLOW_SAGA_EVERY = 5;

  private static final int SLOW_STEP = 1;
  private static final Duration SLOW_STEP_TIME = Duration.ofMillis(2_500);
  private static final Duration SLOW_STEP_TIMEOUT = Duration.ofSeconds(1);
  private static final List<String> EVENT_KINDS =
      List.of("order.paid", "order.placed", "user.created");

  private final Attempt.Delivery item;
  private final String token;
  private final String path;

  /// Counts the workflows of one program.
  private final int number;

  /// The first item of a workflow.
  ///
  /// @param expected the [outcomes][WaitAnswer#outcome] that are correct
  record First(Sent item, List<String> expected) {}

  Programs(Attempt.Delivery item, String token) {
    this.item = item;
    this.token = token;
    path = item.payload().split("@", -1)[0];
    number = Integer.parseInt(path.split("/", -1)[0]);
  }

  /// @param index counts all workflows of the run. The programs take turns
  static First first(int index) {
    int number = index / PROGRAMS;
    String path = Integer.toString(number);
    return switch (index % PROGRAMS) {
      case 0 -> first(REPORTS, path, fails(number) ? dead("no data") : completed(path + ".pdf"));
      case 1 -> first(EXTRACT, path, completed(pages(number) + " pages"));
      case 2 ->
          first(VIDEOS, path, fails(number) ? dead("1 failed") : completed(film(number, path)));
      case 3 -> new First(new Sent(SAGAS, path, "", ""), sagaOutcomes(number));
      default -> {
        String kind = EVENT_KINDS.get(number % EVENT_KINDS.size());
        yield new First(new Sent(EVENTS, path, kind, group(number)), List.of(completed("")));
      }
    };
  }

  private static First first(String queue, String path, String outcome) {
    return new First(new Sent(queue, path, "", ""), List.of(outcome));
  }

  private static String completed(String value) {
    return WaitAnswer.outcome(WaitAnswer.COMPLETED, value);
  }

  private static String dead(String value) {
    return WaitAnswer.outcome(WaitAnswer.DEAD, value);
  }

  private static boolean fails(int number) {
    return number % FAILING_EVERY == FAILING_REMAINDER;
  }

  private static String group(int number) {
    return "g" + number % GROUPS;
  }

  /// Runs the handler of the item's queue, which may take some seconds.
  Decision run(Consumer<String> progress) throws InterruptedException {
    return switch (item.queue()) {
      case REPORTS -> report(progress);
      case EXTRACT ->
          complete(pages(number) + " pages", numbered(pages(number), TRANSFORM, group(number)));
      case TRANSFORM -> complete(path, numbered(1, LOAD, ""));
      case VIDEOS -> video();
      case SEGMENTS -> segment();
      case SAGAS -> saga();
      default -> item.kind().equals("do") ? sagaStep() : complete(path, List.of());
    };
  }

  private Decision report(Consumer<String> progress) throws InterruptedException {
    for (int quarter = 1; quarter <= QUARTERS; quarter++) {
      progress.accept(quarter + "/" + QUARTERS);
      Thread.sleep(QUARTER); // This stands for the work on one quarter.
    }
    return fails(number) ? reject("no data") : complete(path + ".pdf", List.of());
  }

  private static int pages(int number) {
    return 1 + number % PAGES_MAX;
  }

  // Videos

  private Decision video() {
    Attempt.Join join = item.join();
    if (join.step() == 0) {
      String queue = splitsIntoSegments(number, path) ? SEGMENTS : VIDEOS;
      return split(numbered(width(number), queue, ""), FOREVER);
    }
    if (join.completed() < join.total()) {
      return reject(join.failed() + " failed");
    }
    String film =
        join.parts().stream()
            .map(part -> Attempt.withoutToken(part.text()))
            .collect(joining(" ", "(", ")"));
    // A join that fired twice would publish twice.
    return complete(film, numbered(1, PUBLISH, ""));
  }

  /// In a failing video, the first segment is rejected.
  private Decision segment() {
    return fails(number) && path.matches("\\d+(/0)+")
        ? reject("corrupt")
        : complete(path, List.of());
  }

  private static boolean isLong(int number) {
    return number % LONG_VIDEO_EVERY == LONG_VIDEO_REMAINDER;
  }

  private static int width(int number) {
    return isLong(number) ? LONG_VIDEO_SEGMENTS : TREE_WIDTH;
  }

  private static boolean splitsIntoSegments(int number, String path) {
    return isLong(number) || path.split("/", -1).length == TREE_DEPTH;
  }

  /// The correct result of the video or part at `path`.
  private static String film(int number, String path) {
    return IntStream.range(0, width(number))
        .mapToObj(i -> path + "/" + i)
        .map(part -> splitsIntoSegments(number, path) ? part : film(number, part))
        .collect(joining(" ", "(", ")"));
  }

  // Sagas

  private Decision saga() {
    int step = item.join().step();
    if (item.join().completed() < item.join().total()) {
      return complete(
          "cancelled after " + step,
          IntStream.range(0, step).mapToObj(i -> ask(i, "undo")).toList());
    }
    if (step < SAGA_STEPS.size()) {
      return split(List.of(ask(step, "do")), isSlow(number, step) ? SLOW_STEP_TIMEOUT : FOREVER);
    }
    return complete("shipped", List.of());
  }

  /// The group keeps each undo behind its do.
  private Sent ask(int step, String kind) {
    return new Sent(SAGA_STEPS.get(step), payload(step), kind, item.origin());
  }

  private Decision sagaStep() throws InterruptedException {
    int step = SAGA_STEPS.indexOf(item.queue());
    if (isSlow(number, step)) {
      Thread.sleep(SLOW_STEP_TIME); // This step is meant to outlast the timeout of its split.
    }
    return fails(number) && step == failingStep(number)
        ? reject("declined")
        : complete(path, List.of());
  }

  private static boolean isSlow(int number, int step) {
    return step == SLOW_STEP && number % SLOW_SAGA_EVERY == 0 && !fails(number);
  }

  private static int failingStep(int number) {
    return number % SAGA_STEPS.size();
  }

  private static List<String> sagaOutcomes(int number) {
    if (fails(number)) {
      return List.of(completed("cancelled after " + (failingStep(number) + 1)));
    }
    // A slow step can still win if the saga's partition is unavailable at the timeout.
    return isSlow(number, SLOW_STEP)
        ? List.of(completed("cancelled after " + (SLOW_STEP + 1)), completed("shipped"))
        : List.of(completed("shipped"));
  }

  // Decisions

  private String payload(int index) {
    return path + "/" + index + "@" + token;
  }

  private List<Sent> numbered(int count, String queue, String group) {
    return IntStream.range(0, count).mapToObj(i -> new Sent(queue, payload(i), "", group)).toList();
  }

  private Decision complete(String result, List<Sent> followUps) {
    return new Decision(Action.COMPLETE, Attempt.withToken(result, token), followUps, 0);
  }

  private Decision split(List<Sent> parts, Duration timeout) {
    return new Decision(Action.SPLIT, token, parts, timeout.toMillis());
  }

  private Decision reject(String error) {
    return new Decision(Action.REJECT, Attempt.withToken(error, token), List.of(), 0);
  }
}
