package io.querator.chaos;

import io.querator.chaos.history.History;
import io.querator.chaos.history.MachineLoad;
import io.querator.chaos.history.Span;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Records the [MachineLoad] every second. It needs Linux, and records nothing elsewhere.
record LoadMeter(History history, LongSupplier clock) {
  private static final Path STAT = Path.of("/proc/stat");

  /// The unit of that file; see `USER_HZ` in proc_stat(5).
  private static final Duration TICK = Duration.ofMillis(10);

  /// The columns `nice`, `idle` and `iowait` of its first line.
  private static final List<Integer> IDLE_COLUMNS = List.of(2, 4, 5);

  /// The counters at one moment.
  ///
  /// @param used the processor time of each process of the run, by its id
  record Reading(long at, long processors, Duration idle, Map<Long, Duration> used) {
    /// @param stat the lines of `/proc/stat`
    static Reading of(long at, List<String> stat, Map<Long, Duration> used) {
      String[] total = stat.getFirst().split(" +", -1);
      long ticks = IDLE_COLUMNS.stream().mapToLong(column -> Long.parseLong(total[column])).sum();
      long processors = stat.stream().filter(line -> line.matches("cpu\\d+ .*")).count();
      return new Reading(at, processors, TICK.multipliedBy(ticks), used);
    }

    /// The shares refer to the elapsed time and not to the sum of the counters, because those stand
    /// still while a virtual machine is suspended.
    MachineLoad since(Reading earlier) {
      Span span = new Span(earlier.at, at);
      Duration busiest =
          used.entrySet().stream()
              .map(one ->
                  one.getValue().minus(earlier.used.getOrDefault(one.getKey(), Duration.ZERO)))
              .max(Duration::compareTo)
              .orElse(Duration.ZERO);
      return new MachineLoad(span, percent(idle.minus(earlier.idle), span), percent(busiest, span));
    }

    private int percent(Duration time, Span span) {
      return Math.clamp(100 * time.toNanos() / (processors * span.nanos()), 0, 100);
    }
  }

  /// Measures until `end` reaches zero.
  void watch(CountDownLatch end) throws IOException, InterruptedException {
    if (!Files.isReadable(STAT)) {
      return;
    }
    Reading last = read();
    while (!end.await(1, TimeUnit.SECONDS)) {
      Reading now = read();
      history.add(now.since(last));
      last = now;
    }
  }

  private Reading read() throws IOException {
    Map<Long, Duration> used = new HashMap<>();
    for (ProcessHandle process : ProcessHandle.current().descendants().toList()) {
      process.info().totalCpuDuration().ifPresent(time -> used.put(process.pid(), time));
    }
    return Reading.of(clock.getAsLong(), Files.readAllLines(STAT), used);
  }
}
