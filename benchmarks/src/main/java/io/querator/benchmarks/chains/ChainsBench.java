package io.querator.benchmarks.chains;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.querator.benchmarks.chains.ChainsFlags.Section;
import io.querator.benchmarks.sides.PostgresServer;
import io.querator.benchmarks.sides.QueratorSide;
import io.querator.cli.process.ChildNode;
import io.querator.cli.process.CleanUp;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Runs the [Sections] of the benchmark, each on a new node with a new database.
public final class ChainsBench {
  private static final Duration STOP = Duration.ofSeconds(40);

  private final ChainsFlags.Options options;
  private final Path jar;
  private final Consumer<String> progress;
  private final List<String> facts = new ArrayList<>();

  /// A database, and the directory for the nodes that use it.
  private record Site(PostgresServer server, Path directory, CleanUp cleanUp) {}

  private interface NodeTask {
    void run(Sections sections, URI node) throws IOException, InterruptedException;
  }

  private ChainsBench(ChainsFlags.Options options, Path jar, Consumer<String> progress) {
    this.options = options;
    this.jar = jar;
    this.progress = progress;
  }

  /// @param jar the packaged node of this checkout
  /// @return lines of `name: value`
  public static List<String> run(ChainsFlags flags, Path jar, Consumer<String> progress)
      throws IOException, SQLException, InterruptedException {
    ChainsBench bench = new ChainsBench(flags.options(), jar, progress);
    for (Section section : bench.options.sections()) {
      bench.run(section);
    }
    return bench.facts;
  }

  private void run(Section section) throws IOException, SQLException, InterruptedException {
    Path directory =
        Files.createTempDirectory(Files.createDirectories(options.directory()), "querator-chains-");
    progress.accept("starting a database and a node in " + directory);
    try (CleanUp cleanUp = new CleanUp(directory);
        PostgresServer server = PostgresServer.start(directory.resolve("postgres"), progress)) {
      if (facts.isEmpty()) {
        add("database: " + server.settings());
      }
      Site site = new Site(server, directory, cleanUp);
      switch (section) {
        case KEPT -> kept(site);
        case WORKFLOWS -> onNode(site, this::workflows);
        case NESTED -> onNode(site, (sections, _) -> sections.nested());
      }
    }
  }

  private void kept(Site site) throws IOException, SQLException, InterruptedException {
    List<KeptItems> queues = new ArrayList<>();
    onNode(
        site,
        (sections, _) -> {
          queues.add(KeptItems.create(sections.calls(), "few-kept", 1));
          queues.add(KeptItems.create(sections.calls(), "many-kept", options.kept()));
          add(sections.heap().fact("of a new node"));
        });
    progress.accept("storing the kept items");
    queues.getLast().copy(site.server());
    onNode(site, (sections, _) -> sections.kept(queues.getFirst(), queues.getLast()));
  }

  private void workflows(Sections sections, URI node) throws IOException, InterruptedException {
    sections.workflows();
    if (options.peerRounds() > 0) {
      comparePeers(node);
    }
  }

  /// A full run takes a quarter of an hour, so each result is also shown at once.
  private void add(String fact) {
    facts.add(fact);
    progress.accept(fact);
  }

  private void onNode(Site site, NodeTask task) throws IOException, InterruptedException {
    ChildNode node = QueratorSide.startNode(site.server(), jar, site.directory(), site.cleanUp());
    try (Calls calls = Calls.to(node.uri())) {
      LiveHeap heap = LiveHeap.of(node.pid());
      task.run(new Sections(options, calls, heap, this::add, progress), node.uri());
    } finally {
      node.stop(STOP);
      site.cleanUp().forget(node.pid());
    }
  }

  /// Each SDK's benchmark starts its own Redis, and compares the SDK with that language's library.
  private void comparePeers(URI node) throws IOException, InterruptedException {
    Path sdks = jar.resolve("../../../sdk").normalize();
    for (String script : List.of("typescript/bench/run", "python/benchmark/run")) {
      progress.accept("running sdk/" + script);
      ProcessBuilder builder =
          new ProcessBuilder(
              sdks.resolve(script).toString(),
              "join",
              "--rounds=" + options.peerRounds(),
              "--parts=" + options.parts());
      builder.environment().put("QUERATOR_URL", node.toString());
      Process process = builder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
      process.inputReader(UTF_8).lines().forEach(this::add);
      if (process.waitFor() != 0) {
        throw new IOException("sdk/" + script + " failed; --peer-rounds 0 skips it");
      }
    }
  }
}
