package io.querator.benchmarks.features;

import io.querator.benchmarks.Storage;
import io.querator.benchmarks.features.FeaturesReport.Cell;
import io.querator.benchmarks.features.FeaturesReport.Results;
import io.querator.benchmarks.features.Subject.Build;
import io.querator.benchmarks.harness.Printable;
import io.querator.benchmarks.sides.LoadException;
import io.querator.cli.text.UsageException;
import io.querator.release.LastRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/// `querator bench features`. With a second build, each build has a thread, and the two threads
/// start every measurement together, so that a change in the machine's speed affects both.
public final class Features {
  private static final Duration WARM_UP_TRIAL = Duration.ofSeconds(1);

  /// Two builds both run without their ahead-of-time caches, because one of them may have none.
  private static final List<String> WITHOUT_CACHE = List.of("-Xshare:auto");

  private final FeaturesFlags flags;
  private final List<Cell> cells;
  private final List<Build> builds;
  private final Consumer<String> progress;
  private final CyclicBarrier together;

  private Features(
      FeaturesFlags flags, List<Cell> cells, List<Build> builds, Consumer<String> progress) {
    this.flags = flags;
    this.cells = cells;
    this.builds = builds;
    this.progress = progress;
    together = new CyclicBarrier(builds.size());
  }

  /// @param builtJar the packaged node of this checkout
  public static Printable run(FeaturesFlags flags, Path builtJar, Consumer<String> progress)
      throws IOException, InterruptedException {
    List<Storage> storages = flags.storages();
    List<Cell> cells = new ArrayList<>();
    for (int bytes : flags.payloads()) {
      flags.features().forEach(feature -> cells.add(new Cell(feature, bytes)));
    }
    Path jar = flags.node.jar(builtJar).toAbsolutePath();
    String other = flags.against;
    List<Build> builds =
        other == null
            ? List.of(new Build("this build", jar, List.of()))
            : List.of(
                new Build("this build", jar, WITHOUT_CACHE),
                new Build(other, otherJar(other, builtJar), WITHOUT_CACHE));
    Features features = new Features(flags, cells, builds, progress);
    List<List<Results>> results = new ArrayList<>();
    for (Storage storage : storages) {
      results.add(features.measure(storage));
    }
    return new FeaturesReport(results);
  }

  private static Path otherJar(String name, Path builtJar)
      throws IOException, InterruptedException {
    if (Files.isRegularFile(Path.of(name))) {
      return Path.of(name).toAbsolutePath();
    }
    LastRelease release = LastRelease.of(builtJar.resolve("../../..").normalize());
    if (!name.equals(release.version())) {
      throw new UsageException(
          "--against must be %s or a jar, not '%s'".formatted(release.version(), name));
    }
    return release.jar();
  }

  /// Returns the results of each build. The first failure interrupts the other build's thread.
  private List<Results> measure(Storage storage) throws InterruptedException {
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      ExecutorCompletionService<Results> ended = new ExecutorCompletionService<>(threads);
      List<Future<Results>> all =
          builds.stream().map(build -> ended.submit(() -> measure(build, storage))).toList();
      try {
        for (int i = 0; i < all.size(); i++) {
          var _ = ended.take().get();
        }
        return all.stream().map(Future::resultNow).toList();
      } catch (ExecutionException e) {
        Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
        throw new LoadException(String.valueOf(cause.getMessage()), cause);
      } finally {
        threads.shutdownNow();
      }
    }
  }

  private Results measure(Build build, Storage storage)
      throws IOException, SQLException, InterruptedException, BrokenBarrierException {
    try (Subject subject = Subject.start(build, storage, flags.node.directory(), progress)) {
      if (flags.warmUp > 0) {
        progress.accept("warming up " + build.name());
        warmUp(subject);
      }
      Map<Cell, Usage> usages = new LinkedHashMap<>();
      for (int round = 0; round < flags.rounds; round++) {
        for (Cell cell : cells) {
          Usage usage = measure(subject, cell);
          usages.merge(cell, usage, Usage::plus);
          progress.accept("%s, %s: %s".formatted(build.name(), cell, usage.text()));
        }
      }
      return new Results(
          build.name(),
          subject.site().database().settings(),
          subject.process().peakResidentMebibytes(),
          usages);
    }
  }

  /// Runs each feature at least once, because each has code of its own to load and compile.
  private void warmUp(Subject subject) throws IOException, InterruptedException {
    long end = System.nanoTime() + Duration.ofSeconds(flags.warmUp).toNanos();
    for (int i = 0; i < flags.features().size() || System.nanoTime() < end; i++) {
      Cell cell = cells.get(i % cells.size());
      try (Trial trial = new Trial(subject, cell.feature(), cell.payloadBytes())) {
        trial.prepare(cell.feature().start(trial));
        var _ = trial.measure(WARM_UP_TRIAL);
      }
    }
  }

  private Usage measure(Subject subject, Cell cell)
      throws IOException, InterruptedException, BrokenBarrierException {
    try (Trial trial = new Trial(subject, cell.feature(), cell.payloadBytes())) {
      trial.prepare(cell.feature().start(trial));
      together.await();
      Usage usage = trial.measure(Duration.ofSeconds(flags.seconds));
      together.await();
      return usage;
    } catch (LoadException e) {
      throw new LoadException(cell + ": " + e.getMessage(), e);
    }
  }
}
