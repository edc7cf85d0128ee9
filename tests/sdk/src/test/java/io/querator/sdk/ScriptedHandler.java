package io.querator.sdk;

import io.querator.client.work.Item;
import io.querator.client.work.NewItem;
import io.querator.client.work.Reject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import tools.jackson.databind.json.JsonMapper;

/// The action `script` of the [JavaDriver].
///
/// @param deliveries how often this process has received the job
record ScriptedHandler(Item<Job> item, int deliveries) {
  void run() throws Exception {
    for (String operation : item.payload().script()) {
      String[] words = (operation + "::").split(":", -1);
      run(words[0], words[1], words[2]);
    }
  }

  private void run(String operation, String step, String argument) throws Exception {
    switch (operation) {
      case "once" -> once(step, () -> {});
      case "flaky" -> once(step, this::failAtFirst);
      case "both" -> both(step, argument);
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

  private void once(String step, Runnable body) throws Exception {
    got(
        step,
        item.once(
            step,
            Object.class,
            () -> {
              IO.println("ran " + name() + " " + step);
              body.run();
              return Map.of("step", step);
            }));
  }

  private void both(String first, String second) throws Exception {
    FutureTask<Boolean> other =
        new FutureTask<>(() -> {
          once(first, () -> {});
          return true;
        });
    Thread.startVirtualThread(other);
    once(second, () -> {});
    other.get();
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
