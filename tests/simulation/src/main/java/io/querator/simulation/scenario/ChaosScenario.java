package io.querator.simulation.scenario;

import static java.util.Objects.requireNonNullElse;

import io.querator.chaos.ChaosRun;
import io.querator.chaos.Options;
import io.querator.chaos.UsageException;
import io.querator.chaos.fault.FaultKind;
import io.querator.chaos.outbox.OrderRoute;
import io.querator.chaos.report.Report;
import io.querator.simulation.world.Journal;
import io.querator.simulation.world.SimulatedProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// A run of the chaos tests, followed by the check of the [Drains].
///
/// Each seed has only a few kinds of faults and clients. Rare sequences, such as the same fault
/// several times in a row, are then more likely than in a run that has everything.
final class ChaosScenario {
  private static final int SECONDS = 60;
  private static final int FAULT_KINDS_MAX = 5;

  /// The others need real databases, network namespaces, disks or `doctor`.
  private static final List<FaultKind> FAULTS =
      FaultKind.all().stream()
          .filter(kind -> !kind.isMistake() && !kind.needsReplicas() && !kind.needsNamespaces())
          .filter(kind -> kind != FaultKind.FILL_DISK && !kind.isLasting())
          .toList();

  private ChaosScenario() {}

  private record Clients(
      int load, int workflows, int jobs, int sagas, int deletions, int singleAttempts) {}

  static void run(Options options, Journal journal) throws IOException, InterruptedException {
    journal.note(options.toString());
    Report report =
        ChaosRun.of(
            options,
            new SimulatedProcesses(journal),
            journal::note,
            cluster -> Drains.await(cluster, journal));
    journal.note(report.figures().toString());
    report.verdict().violations().forEach(one -> journal.violation(one.rule().name(), one.text()));
  }

  static Duration time(SeedFlags flags) {
    return Duration.ofSeconds(requireNonNullElse(flags.seconds, SECONDS));
  }

  static Options options(SeedFlags flags, long seed) {
    RandomGenerator random = new SplittableRandom(seed).split();
    List<FaultKind> faults = flags.faults == null ? chooseFaults(random) : parse(flags.faults);
    Clients clients = clients(flags, random);
    boolean hasSecond = faults.contains(FaultKind.MOVE_PARTITIONS) || random.nextInt(5) == 0;
    return new Options(
        Clusters.STORAGE,
        hasSecond ? Clusters.STORAGE : null,
        random.nextInt(5) == 0 ? random.nextInt(4, 6) : 3,
        time(flags),
        seed,
        faults,
        Path.of("."),
        Clusters.NO_JARS,
        /* namespaces= */ false,
        clients.load,
        /* orders= */ 0,
        OrderRoute.DIRECT,
        /* sqs= */ false,
        /* webhooks= */ 0,
        clients.workflows,
        clients.jobs,
        clients.sagas,
        clients.deletions,
        clients.singleAttempts);
  }

  private static List<FaultKind> chooseFaults(RandomGenerator random) {
    List<FaultKind> kinds = new ArrayList<>(FAULTS);
    Collections.shuffle(kinds, random);
    return kinds.subList(0, random.nextInt(1, FAULT_KINDS_MAX + 1));
  }

  private static List<FaultKind> parse(String names) {
    return names.equals("none")
        ? List.of()
        : Stream.of(names.split(",", -1)).map(ChaosScenario::fault).toList();
  }

  private static FaultKind fault(String name) {
    return FaultKind.of(name)
        .filter(FAULTS::contains)
        .orElseThrow(() ->
            new UsageException(
                "the fault '%s' is not simulated. Use one of %s"
                    .formatted(name, FAULTS.stream().map(FaultKind::text).toList())));
  }

  private static Clients clients(SeedFlags flags, RandomGenerator random) {
    if (flags.load != null
        || flags.workflows != null
        || flags.jobs != null
        || flags.sagas != null
        || flags.deletions != null
        || flags.singleAttempts != null) {
      return new Clients(
          requireNonNullElse(flags.load, 0),
          requireNonNullElse(flags.workflows, 0),
          requireNonNullElse(flags.jobs, 0),
          requireNonNullElse(flags.sagas, 0),
          requireNonNullElse(flags.deletions, 0),
          requireNonNullElse(flags.singleAttempts, 0));
    }
    int seconds = (int) time(flags).toSeconds();
    return switch (random.nextInt(6)) {
      case 0 -> new Clients(random.nextInt(5, 11), 0, 0, 0, 0, 0);
      case 1 -> new Clients(0, seconds, 0, 0, 0, 0);
      case 2 -> new Clients(0, 0, 3 * seconds, 0, 0, 0);
      case 3 -> new Clients(0, 0, 0, seconds, 0, 0);
      case 4 -> new Clients(0, 0, 0, 0, 2 * seconds, 0);
      default -> new Clients(0, 0, 0, 0, 0, 50 * seconds);
    };
  }
}
