package io.querator.benchmarks.chains;

import io.querator.benchmarks.Storage;
import io.querator.benchmarks.chains.ChainsFlags.Section;
import io.querator.benchmarks.harness.Calls;
import io.querator.benchmarks.harness.Report;
import io.querator.benchmarks.harness.Site;
import io.querator.benchmarks.harness.TemporaryNode;
import io.querator.benchmarks.sides.PostgresServer;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Runs the [Sections] of the benchmark, each on a new node with a new database.
public final class ChainsBench {
  private ChainsBench() {}

  /// @param jar the packaged node of this checkout
  /// @return lines of `name: value`
  public static List<String> run(ChainsFlags flags, Path jar, Consumer<String> progress)
      throws IOException, SQLException, InterruptedException {
    Report report = new Report(progress);
    for (Section section : flags.sections()) {
      try (Site site = Site.open(Storage.POSTGRES, flags.directory, progress)) {
        if (report.facts().isEmpty()) {
          report.add("database: " + site.database().settings());
        }
        List<KeptItems> kept =
            section == Section.KEPT ? storeKept(site, jar, flags.kept, report) : List.of();
        try (TemporaryNode node = site.startNode(jar, Map.of());
            Calls calls = Calls.to(node.uri(), false)) {
          Sections sections = new Sections(flags, calls, LiveHeap.of(node.process().pid()), report);
          switch (section) {
            case KEPT -> sections.kept(kept.getFirst(), kept.getLast());
            case WORKFLOWS -> {
              sections.workflows();
              sections.comparePeers(jar.resolve("../../../sdk").normalize(), node.uri());
            }
            case LARGE -> sections.large();
            case NESTED -> sections.nested();
          }
        }
      }
    }
    return report.facts();
  }

  /// Returns a queue with one kept item, and a queue with `count` kept items.
  private static List<KeptItems> storeKept(Site site, Path jar, int count, Report report)
      throws IOException, SQLException, InterruptedException {
    List<KeptItems> queues;
    try (TemporaryNode node = site.startNode(jar, Map.of());
        Calls calls = Calls.to(node.uri(), false)) {
      queues =
          List.of(
              KeptItems.create(calls, "few-kept", 1), KeptItems.create(calls, "many-kept", count));
      report.add(LiveHeap.of(node.process().pid()).fact("of a new node"));
    }
    report.progress("storing the kept items");
    queues.getLast().copy((PostgresServer) site.database());
    return queues;
  }
}
