package io.querator.sdk;

import io.querator.client.task.TaskQueue;
import io.querator.client.task.Tasks;
import io.querator.client.work.Item;
import io.querator.client.work.Loop;
import io.querator.client.work.NewItem;
import io.querator.client.work.Reject;
import io.querator.client.work.StepOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import tools.jackson.databind.json.JsonMapper;

/// The action `script` of the [JavaDriver].
///
/// @param deliveries how often this process has received the job
record ScriptedHandler(Tasks tasks, Item<Job> item, int deliveries) {
  private static final class Declined extends RuntimeException {
    final int code;

    Declined(String step, int code) {
      super("declined " + step);
      this.code = code;
    }
  }

  void run() throws Exception {
    runAll(item.payload().script());
  }

  private void runAll(List<String> operations) throws Exception {
    for (String operation : operations) {
      run(operation);
    }
  }

  private void run(String operation) throws Exception {
    String[] words = (operation + "::").split(":", -1);
    String rest = operation.substring(operation.indexOf(':') + 1);
    switch (words[0]) {
      case "try" -> ignoreErrors(rest);
      case "first" -> runAll(deliveries == 1 ? List.of(rest) : List.of());
      case "all" -> runConcurrently(rest.split(",", -1));
      case "loop" -> loop(words[1], Integer.parseInt(words[2]), operation.split(":", 4)[3]);
      case "nap" -> got(words[1], item.pause(words[1], millis(words[2]), words[3]));
      default -> run(words[0], words[1], words[2]);
    }
  }

  private void run(String operation, String step, String argument) throws Exception {
    switch (operation) {
      case "once" -> once(step, () -> {});
      case "flaky" -> once(step, this::failAtFirst);
      case "both" -> runConcurrently("once:" + step, "once:" + argument);
      case "fallback" -> fallBack(step, argument);
      case "alert" -> alert(step, argument);
      case "attempts" -> exhaust(step, Integer.parseInt(argument));
      case "flag" -> got(step, item.waitFor(step, Boolean.class));
      case "misfit" -> misfit(step);
      case "large" -> got(step, step(step, String.class, () -> letters(argument)).length());
      case "slow" -> slow(step);
      case "save" -> item.save(step, letters(argument));
      case "child" -> child(step);
      case "result" -> child(step).result(Job.FOR_EVER);
      case "cleanup" -> {
        try {
          run("hang");
        } finally {
          run("once:" + step);
        }
      }
      case "reject" -> reject(step);
      case "count" -> {
        int count = item.saved(step, Integer.class).orElse(0) + 1;
        item.save(step, count);
        got(step, count);
      }
      case "wait" ->
          got(
              step,
              argument.isEmpty()
                  ? item.waitFor(step, Object.class)
                  : item.waitFor(step, Object.class, millis(argument), "timeout"));
      case "any" -> {
        Item.Signal first = item.waitForAny(List.of(step, argument));
        got(first.name(), first.value(Object.class));
      }
      // A FutureTask catches every Throwable.
      case "swallow" -> new FutureTask<>(() -> item.waitFor(step, Object.class)).run();
      case "pause" -> item.pause(step, millis(argument));
      case "gather" -> gather(step, Integer.parseInt(argument));
      case "fail" -> failAtFirst();
      case "hang" -> {
        if (item.attempts() == 1) {
          IO.println("hanging " + name());
          JavaDriver.sleep(item, Job.FOR_EVER);
        }
      }
      case "die" -> {
        if (deliveries == 1) {
          throw new Reject("rejected " + name());
        }
      }
      default -> throw new Reject("no such operation: " + operation);
    }
  }

  private <R> R step(String step, Class<R> type, Callable<R> body) throws Exception {
    return item.once(
        step,
        type,
        () -> {
          IO.println("ran " + name() + " " + step);
          return body.call();
        });
  }

  private void once(String step, Runnable body) throws Exception {
    got(
        step,
        step(
            step,
            Object.class,
            () -> {
              body.run();
              return Map.of("step", step);
            }));
  }

  private void slow(String step) throws Exception {
    item.once(
        step,
        Boolean.class,
        () -> {
          JavaDriver.sleep(item, Job.FOR_EVER);
          return true;
        });
  }

  private void ignoreErrors(String operation) {
    try {
      run(operation);
    } catch (Exception e) {
      // The script asks for a handler that swallows errors.
    }
  }

  private void runConcurrently(String... operations) throws Exception {
    List<Callable<Boolean>> branches = new ArrayList<>();
    for (String operation : operations) {
      branches.add(() -> {
        run(operation);
        return true;
      });
    }
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<Boolean> branch : threads.invokeAll(branches)) {
        branch.get();
      }
    }
  }

  private void loop(String loop, int rounds, String operations) throws Exception {
    Loop<Job, Integer, Integer> body =
        (round, n) -> {
          IO.println("round " + name() + " " + n + " " + round.stepKey("x"));
          new ScriptedHandler(tasks, round, deliveries)
              .runAll(List.of(operations.replace("#", n.toString()).split(",", -1)));
          return n + 1 < rounds ? Loop.again(n + 1) : Loop.done(rounds);
        };
    got(loop, item.loop(loop, Integer.class, 0, Integer.class, body));
  }

  private void fallBack(String step, String fallback) throws Exception {
    try {
      once(
          step,
          () -> {
            throw new Declined(step, 402);
          });
    } catch (Declined e) {
      IO.println("caught " + name() + " " + step + " " + e.getMessage() + " " + e.code);
      run("once:" + fallback);
    }
  }

  private void alert(String step, String alert) throws Exception {
    try {
      run("flaky:" + step);
    } catch (IllegalStateException e) {
      run("once:" + alert);
      throw e;
    }
  }

  private void exhaust(String step, int attempts) throws Exception {
    try {
      item.once(
          step,
          StepOptions.attempts(attempts),
          // The released clients, with which this class also runs, have only this overload.
          (Item.Action)
              () -> {
                IO.println("ran " + name() + " " + step);
                throw new IllegalStateException("failed " + step);
              });
    } catch (Reject e) {
      IO.println("caught " + name() + " " + step + " " + e.getMessage());
    }
  }

  @SuppressWarnings("unchecked") // The wrong type is the purpose of this operation.
  private void misfit(String step) throws Exception {
    got(step, step(step, (Class<Object>) (Class<?>) Integer.class, () -> Map.of("step", step)));
  }

  private io.querator.client.task.Job<?> child(String step) throws Exception {
    var add =
        TaskQueue.named(item.queue())
            .task("add", JavaTaskDriver.Terms.class)
            .using(job -> job.delay(Job.FOR_EVER));
    var child =
        step(
            step,
            io.querator.client.task.Job.class,
            () -> tasks.enqueue(add, new JavaTaskDriver.Terms(2, 3)));
    got(step, child.id());
    return child;
  }

  private static String letters(String count) {
    return "x".repeat(Integer.parseInt(count));
  }

  private void reject(String step) throws Exception {
    try {
      once(
          step,
          () -> {
            throw new Reject("rejected " + step);
          });
    } catch (Reject e) {
      IO.println("caught " + name() + " " + step + " " + e.getMessage());
    }
  }

  private void gather(String step, int count) throws Exception {
    List<NewItem> parts =
        IntStream.rangeClosed(1, count)
            .mapToObj(i ->
                NewItem.json(Job.of(name() + "." + i, "result", Duration.ofMillis(i)).always()))
            .toList();
    got(
        step,
        item.gather(
            step,
            parts,
            Integer.class,
            ended -> ended.stream().mapToInt(part -> part.result(Integer.class)).sum()));
  }

  private void failAtFirst() {
    if (item.attempts() == 1) {
      throw new IllegalStateException("failed " + name());
    }
  }

  private void got(String step, Object value) {
    IO.println("got " + name() + " " + step + " " + JsonMapper.shared().writeValueAsString(value));
  }

  private String name() {
    return item.payload().name();
  }

  private static Duration millis(String text) {
    return Duration.ofMillis(Long.parseLong(text));
  }
}
