package io.querator.benchmarks.guard;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.querator.cli.bench.BenchException;
import io.querator.cli.bench.Figures;
import io.querator.cli.bench.Measurements;
import io.querator.cli.bench.Options;
import io.querator.cli.bench.Options.Target;
import io.querator.cli.bench.Options.Timing;
import io.querator.cli.bench.OwnNode;
import io.querator.cli.bench.Subject;
import io.querator.cli.bench.Versus;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Output;
import io.querator.release.LastRelease;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/// `querator bench guard`: whether an item costs this build more than another one. Both have a node
/// and a database of their own, which take turns at the load.
public final class Guard {
  /// The default of a JVM, which keeps the ahead-of-time cache away: not each build has made one.
  private static final String WITHOUT_CACHE = "-Xshare:auto";

  /// Of load before each run, which does not count.
  private static final Duration SETTLE = Duration.ofSeconds(1);

  private final Options options;
  private final boolean together;
  private final Path ownJar;
  private final Output output;

  private Guard(GuardFlags flags, Path ownJar, Output output) {
    this.options = flags.options();
    this.together = flags.together();
    this.ownJar = ownJar;
    this.output = output;
  }

  /// @param ownJar `node/target/querator.jar` of this checkout
  /// @return the exit status of the process
  public static int run(GuardFlags flags, Path ownJar, Output output) throws InterruptedException {
    try {
      List<Drift> drifts = new Guard(flags, ownJar, output).compare(flags.other());
      return drifts.stream().anyMatch(Drift::grew) ? ExitStatus.FAILED : ExitStatus.OK;
    } catch (IOException e) {
      throw new BenchException("cannot build the other commit: " + e.getMessage(), e);
    }
  }

  private List<Drift> compare(@Nullable String other) throws IOException, InterruptedException {
    if (other != null && other.endsWith(".jar")) {
      return compare(other, Path.of(other).toAbsolutePath());
    }
    Path checkout = ownJar.resolve("../../..").normalize();
    LastRelease release = LastRelease.of(checkout);
    if (other == null || other.equals(release.version())) {
      return compare(release.version(), release.jar());
    }
    String commit = OtherBuild.commit(checkout, other);
    try (OtherBuild build =
        OtherBuild.of(checkout, commit, options.target().directory(), output::note)) {
      return compare(other, build.jar());
    }
  }

  private List<Drift> compare(String name, Path jar) throws InterruptedException {
    List<Drift> drifts = new ArrayList<>();
    Target target = options.target();
    List<String> jvm = new ArrayList<>(target.nodeJvm());
    jvm.add(WITHOUT_CACHE);
    try (Subject before = OwnNode.start(target.plain(jar, List.of(WITHOUT_CACHE)), output::note);
        Subject after = OwnNode.start(target.with(ownJar, jvm), output::note);
        Measurements beforeRuns = new Measurements(before, _ -> {});
        Measurements afterRuns = new Measurements(after, _ -> {})) {
      for (int batch : options.batches()) {
        warm(beforeRuns, batch);
        warm(afterRuns, batch);
      }
      for (int batch : options.batches()) {
        drifts.addAll(Drift.of(batch, pairs(beforeRuns, afterRuns, batch)));
      }
    }
    drifts.forEach(drift -> output.note(drift.text()));
    ObjectNode json =
        Json.object().put("other", name).put("slower", drifts.stream().anyMatch(Drift::grew));
    json.putArray("costs").addAll(drifts.stream().map(Drift::json).toList());
    output.report(Drift.verdict(name, drifts), json);
    return drifts;
  }

  private void warm(Measurements node, int batch) throws InterruptedException {
    Duration time = options.timing().warmUp();
    if (time.isPositive()) {
      output.note("warming a node, batch %d: %d s".formatted(batch, time.toSeconds()));
      var _ = run(node, batch, Duration.ZERO, time);
    }
  }

  /// The node that goes first changes with each pair.
  private List<Versus> pairs(Measurements before, Measurements after, int batch)
      throws InterruptedException {
    List<Versus> pairs = new ArrayList<>();
    for (int pair = 1; pair <= options.timing().runs(); pair++) {
      boolean isTurned = pair % 2 == 0;
      Versus versus = isTurned ? pair(after, before, batch).turned() : pair(before, after, batch);
      pairs.add(versus);
      output.note(
          String.format(
              Locale.ROOT,
              "batch %d, pair %d of %d: %,.0f and %,.0f items/s",
              batch,
              pair,
              options.timing().runs(),
              versus.without().itemsPerSecond(),
              versus.with().itemsPerSecond()));
    }
    return pairs;
  }

  private Versus pair(Measurements first, Measurements second, int batch)
      throws InterruptedException {
    Duration time = options.timing().measured();
    if (!together) {
      return new Versus(run(first, batch, SETTLE, time), run(second, batch, SETTLE, time));
    }
    try (ExecutorService beside = Executors.newSingleThreadExecutor()) {
      Future<Figures> other = beside.submit(() -> run(second, batch, SETTLE, time));
      return new Versus(run(first, batch, SETTLE, time), other.get());
    } catch (ExecutionException e) {
      throw new BenchException("a run failed: " + e.getMessage(), e);
    }
  }

  private Figures run(Measurements node, int batch, Duration settle, Duration time)
      throws InterruptedException {
    Timing timing = new Timing(settle, time, 1, false);
    return node.run(
            new Options(options.target(), options.shape(), List.of(batch), timing, null, null))
        .getFirst();
  }
}
