package io.querator.client.task;

import io.querator.client.work.Item;
import io.querator.client.work.Loop;
import io.querator.client.work.NewItem;
import io.querator.client.work.Reject;
import io.querator.client.work.StepOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A small random workflow, which can run in a handler or be evaluated without the SDK.
record Program(Kind kind, String name, List<Program> body) {
  private static final int ROUNDS = 2;
  private static final Duration HOUR = Duration.ofHours(1);

  enum Kind {
    STEP,
    /// A step whose first error fails the attempt.
    FLAKY,
    REJECTED,
    /// A step whose first error is caught in vain, because only a rejection allows a fallback.
    CAUGHT,
    /// A step that uses up its own attempts.
    LIMITED,
    PAUSE,
    PAUSE_WITH_SIGNAL,
    SIGNAL,
    TIMEOUT,
    GATHER,
    SEQUENCE,
    PARALLEL,
    LOOP,
    /// A loop over a saved cursor, which wrongly repeats the name of its step.
    CURSOR
  }

  private static final class Declined extends Exception {

    Declined(String step) {
      super("declined " + step);
    }
  }

  /// What a program acts on.
  record World(
      Job<?> job, Function<String, NewItem> part, List<String> effects, Set<String> failed) {}

  static Program generate(Random random, List<Kind> kinds) {
    return generate(random, kinds, Kind.SEQUENCE, "s");
  }

  private static Program generate(Random random, List<Kind> kinds, Kind kind, String name) {
    List<Kind> allowed = new ArrayList<>(kinds);
    if (kind == Kind.PARALLEL) {
      allowed.removeAll(List.of(Kind.LOOP, Kind.CURSOR));
    } else if (kind == Kind.LOOP) {
      allowed.remove(Kind.LOOP);
    }
    int size =
        switch (kind) {
          case SEQUENCE, PARALLEL, LOOP -> 2 + random.nextInt(2);
          case REJECTED, LIMITED -> random.nextInt(3);
          default -> 0;
        };
    List<Program> body = new ArrayList<>();
    for (int i = 0; i < size && name.length() < 4; i++) {
      body.add(generate(random, allowed, allowed.get(random.nextInt(allowed.size())), name + i));
    }
    return new Program(kind, name, body);
  }

  boolean contains(Kind wanted) {
    return kind == wanted || body.stream().anyMatch(each -> each.contains(wanted));
  }

  /// Returns the effects of a run without any replay.
  ///
  /// @param round distinguishes the rounds of a loop
  Stream<String> expected(String round) {
    String id = name + round;
    return switch (kind) {
      case STEP, FLAKY, CAUGHT -> Stream.of(id);
      case REJECTED, LIMITED -> Stream.concat(Stream.of(id + " caught"), expectedOfBody(round));
      case PAUSE -> Stream.of();
      case PAUSE_WITH_SIGNAL, TIMEOUT -> Stream.of(id + " false");
      case SIGNAL -> Stream.of(id + " true");
      case GATHER -> Stream.of(id, id + " " + id);
      case SEQUENCE, PARALLEL -> expectedOfBody(round);
      case LOOP -> IntStream.range(0, ROUNDS).boxed().flatMap(n -> expectedOfBody("/" + n));
      case CURSOR -> IntStream.range(0, ROUNDS).mapToObj(n -> id + " " + n);
    };
  }

  private Stream<String> expectedOfBody(String round) {
    return body.stream().flatMap(each -> each.expected(round));
  }

  void run(Item<?> item, World world, String round) throws Exception {
    new Execution(this, item, world, round).run();
  }

  private record Execution(Program program, Item<?> item, World world, String round) {
    void run() throws Exception {
      String name = program.name;
      switch (program.kind) {
        case STEP -> item.once(name, () -> succeedIf(true));
        case FLAKY -> item.once(name, () -> succeedIf(!world.failed.add(id())));
        case CAUGHT -> {
          try {
            item.once(name, () -> succeedIf(!world.failed.add(id())));
          } catch (Declined e) {
            report("fallback");
          }
        }
        case REJECTED ->
            catchReject(() ->
                item.once(
                    name,
                    () -> {
                      throw new Reject("no");
                    }));
        case LIMITED -> catchReject(() -> item.once(name, StepOptions.attempts(2), this::decline));
        case PAUSE -> item.pause(name, HOUR);
        case PAUSE_WITH_SIGNAL -> report(item.pause(name, HOUR, "never"));
        case TIMEOUT -> report(item.waitFor(id(), Boolean.class, HOUR, false));
        case SIGNAL -> {
          item.once(name, () -> world.job.signal(id(), true));
          report(item.waitFor(id(), Boolean.class));
        }
        case GATHER ->
            report(
                item.gather(
                    name,
                    List.of(world.part.apply(id())),
                    String.class,
                    parts -> parts.iterator().next().result(String.class)));
        case SEQUENCE -> runBody();
        case PARALLEL -> runInParallel();
        case LOOP -> new Rounds(program, world).run(item);
        case CURSOR -> {
          for (int n = item.saved(name, Integer.class).orElse(0); n < ROUNDS; n++) {
            report(n);
            item.save(name, n + 1);
          }
        }
      }
    }

    private String id() {
      return program.name + round;
    }

    private void succeedIf(boolean succeeds) throws Declined {
      if (!succeeds) {
        throw new Declined(id());
      }
      world.effects.add(id());
    }

    private void decline() throws Declined {
      succeedIf(world.effects.contains(id() + " caught"));
    }

    private void report(Object value) throws Exception {
      item.once(program.name + " report", () -> world.effects.add(id() + " " + value));
    }

    private void catchReject(Item.Action step) throws Exception {
      try {
        step.run();
      } catch (Reject e) {
        report("caught");
        runBody();
      }
    }

    private void runBody() throws Exception {
      for (Program each : program.body) {
        each.run(item, world, round);
      }
    }

    private void runInParallel() throws Exception {
      List<Callable<Boolean>> branches = new ArrayList<>();
      for (Program each : program.body) {
        branches.add(() -> {
          each.run(item, world, round);
          return true;
        });
      }
      try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
        for (Future<Boolean> branch : threads.invokeAll(branches)) {
          branch.get();
        }
      }
    }
  }

  private record Rounds(Program program, World world) {
    void run(Item<?> item) throws Exception {
      item.loop(
          program.name,
          Integer.class,
          0,
          Integer.class,
          (round, n) -> {
            new Execution(program, round, world, "/" + n).runBody();
            return n + 1 < ROUNDS ? Loop.again(n + 1) : Loop.done(n);
          });
    }
  }
}
