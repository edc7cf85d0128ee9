package io.querator.node.recorded;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.node.contract.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/// What three stopped seed nodes of a release have left: their Raft folders and their PostgreSQL
/// database. [ClusterRecorder] writes the archive, and [RecordedClusterIT] reads it.
record RecordedCluster(String version) {
  static final String QUEUE = "orders";
  static final int PARTITIONS = 6;
  static final List<String> PAYLOADS = IntStream.range(0, 30).mapToObj(i -> "item " + i).toList();

  private static final String ARCHIVE = "cluster.zip";
  private static final String ROWS = "rows.sql";
  private static final String HISTORY = "history.txt";

  static List<RecordedCluster> all() throws IOException {
    try (Stream<Path> folders = Files.list(Recording.FOLDER)) {
      return folders
          .filter(folder -> Files.exists(folder.resolve(ARCHIVE)))
          .sorted()
          .map(folder -> new RecordedCluster(folder.getFileName().toString()))
          .toList();
    }
  }

  /// Returns what only the Raft log remembers: the table's generation, and then its failovers,
  /// oldest first.
  ///
  /// @param page a response of `GET /cluster`
  static List<String> history(JsonNode page) {
    Stream<String> failovers =
        page.path("failovers").valueStream().toList().reversed().stream()
            .map(one ->
                "%s %s with %s partitions"
                    .formatted(one.get("node"), one.get("cause"), one.get("partitions")));
    return Stream.concat(Stream.of("generation " + page.get("generation")), failovers).toList();
  }

  /// @param stopped a cluster whose nodes have ended
  void write(TestCluster stopped, TextDatabase database, List<String> history) throws IOException {
    Files.createDirectories(archive().getParent());
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(archive()))) {
      zip.putNextEntry(new ZipEntry(ROWS));
      zip.write(String.join("\n", database.lines()).getBytes(UTF_8));
      zip.putNextEntry(new ZipEntry(HISTORY));
      zip.write(String.join("\n", history).getBytes(UTF_8));
      for (String node : TestCluster.SEEDS) {
        try (Stream<Path> files = Files.list(stopped.folder(node).resolve("raft"))) {
          for (Path file : files.sorted().toList()) {
            zip.putNextEntry(new ZipEntry(node + "/" + file.getFileName()));
            Files.copy(file, zip);
          }
        }
      }
    }
  }

  /// Fills an empty database, and the folders of a cluster that has not started.
  ///
  /// @return the [#history] at the end of the recording
  List<String> restore(TestCluster stopped, TextDatabase database) throws IOException {
    List<String> history = List.of();
    try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(archive()))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        switch (entry.getName()) {
          case ROWS -> database.fill(lines(zip));
          case HISTORY -> history = lines(zip);
          default -> {
            Path name = Path.of(entry.getName());
            Path folder = stopped.folder(name.getName(0).toString()).resolve("raft");
            Files.copy(zip, Files.createDirectories(folder).resolve(name.getFileName()));
          }
        }
      }
    }
    return history;
  }

  private static List<String> lines(ZipInputStream zip) throws IOException {
    return new String(zip.readAllBytes(), UTF_8).lines().toList();
  }

  private Path archive() {
    return Recording.FOLDER.resolve(version).resolve(ARCHIVE);
  }
}
