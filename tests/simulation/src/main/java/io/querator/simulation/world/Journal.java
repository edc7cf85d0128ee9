package io.querator.simulation.world;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.querator.simulation.kernel.Machine;
import io.querator.simulation.kernel.Scheduler;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The log of all machines of a run, and the violations that were found in it.
public final class Journal {
  private static final double NANOS_PER_SECOND = 1e9;

  private final PrintStream file;
  private final Map<Integer, Consumer<String>> readers = new HashMap<>();
  private final List<String> violations = new ArrayList<>();

  public Journal(Path path) throws IOException {
    file = new PrintStream(new BufferedOutputStream(Files.newOutputStream(path)), false, UTF_8);
  }

  /// Adds a line with the simulated time and the name of the current machine.
  public void note(String line) {
    double seconds = Scheduler.now() / NANOS_PER_SECOND;
    file.printf(Locale.ROOT, "%9.3f %-8s %s%n", seconds, Machine.current().name(), line);
  }

  public void violation(String rule, String text) {
    violations.add(rule + ": " + text);
    note("VIOLATION " + violations.getLast());
  }

  public void violation(String rule, Throwable failure) {
    violation(rule, failure + " on " + Machine.current().name());
    failure.printStackTrace(file);
  }

  /// Records a violation unless the two values are equal.
  public <T> void expect(String rule, T expected, T found) {
    if (!expected.equals(found)) {
      violation(rule, "expected " + expected + ", but found " + found);
    }
  }

  /// Logs where each thread of a machine waits.
  void noteThreads(Machine machine) {
    for (Thread thread : machine.threads()) {
      note("thread '" + thread.getName() + "' of " + machine.name());
      Stream.of(thread.getStackTrace()).forEach(frame -> file.println("\tat " + frame));
    }
  }

  public List<String> violations() {
    return List.copyOf(violations);
  }

  /// Passes the lines that `machine` prints to `reader` too.
  void follow(Machine machine, Consumer<String> reader) {
    readers.put(machine.number(), reader);
    machine.onExit(() -> readers.remove(machine.number()));
  }

  /// Returns the standard output of all machines. Each write must consist of whole lines.
  public PrintStream output() {
    OutputStream lines =
        new OutputStream() {
          @Override
          public void write(byte[] bytes, int offset, int length) {
            Consumer<String> reader = readers.getOrDefault(Machine.current().number(), _ -> {});
            new String(bytes, offset, length, UTF_8)
                .lines()
                .forEach(reader.andThen(Journal.this::note));
          }

          @Override
          public void write(int one) {
            file.write(one);
          }

          @Override
          public void flush() {
            file.flush();
          }
        };
    return new PrintStream(lines, false, UTF_8);
  }
}
