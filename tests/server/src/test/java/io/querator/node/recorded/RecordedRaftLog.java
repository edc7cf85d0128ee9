package io.querator.node.recorded;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.atomix.storage.journal.JournalSegmentDescriptor;
import io.querator.node.contract.ApiClient;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/// The Raft folder of the node that wrote a recording, after [RaftLogFiller] has filled its log.
/// Version 0.6.0 fills a file of 16 MiB in a few idle days, so most installations have such a log.
///
/// @param entries how many entries the recorded log has
record RecordedRaftLog(Path folder, int entries) {
  /// How long the recording node must be idle, so that its log has ticks at rest.
  static final Duration IDLE = Duration.ofSeconds(16);

  /// @param data the data folder of the release's node, which has stopped
  static void write(Release release, TextDatabase.Kind kind, Path data)
      throws IOException, InterruptedException {
    Path folder = data.resolve("raft");
    ReleasedProgram.runWithNode(release, RaftLogFiller.class, folder.toString());
    try (Stream<Path> files = Files.list(folder);
        OutputStream archive = Files.newOutputStream(archive(release, kind));
        ZipOutputStream zip = new ZipOutputStream(archive)) {
      zip.setLevel(Deflater.BEST_COMPRESSION);
      for (Path file : files.sorted().toList()) {
        zip.putNextEntry(new ZipEntry(file.getFileName().toString()));
        Files.copy(file, zip);
      }
    }
  }

  /// Unpacks the folder into a node's data folder, and checks that the log is one full file.
  static RecordedRaftLog restore(Release release, TextDatabase.Kind kind, Path data)
      throws IOException {
    Path folder = Files.createDirectories(data.resolve("raft"));
    try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(archive(release, kind)))) {
      for (ZipEntry file = zip.getNextEntry(); file != null; file = zip.getNextEntry()) {
        Files.copy(zip, folder.resolve(file.getName()));
      }
    }
    ByteBuffer log = ByteBuffer.wrap(Files.readAllBytes(folder.resolve("ownership-1.log")));
    int entries = 0;
    int end = JournalSegmentDescriptor.BYTES;
    while (log.getInt(end) > 0) {
      entries++;
      end += RaftLogFiller.FRAME_BYTES + log.getInt(end);
    }
    assertThat(end).isGreaterThan(RaftLogFiller.FILE_BYTES - (32 << 10));
    assertThat(folder.resolve("ownership-2.log")).doesNotExist();
    return new RecordedRaftLog(folder, entries);
  }

  /// Checks that this build's node has kept the table, and has continued the log after its last
  /// entry. Atomix takes an entry that it cannot read for the end of the log, and reports nothing.
  void assertOpenedWhole(ApiClient api) throws IOException {
    assertTableKept(api, 1);
    try (InputStream next = Files.newInputStream(folder.resolve("ownership-2.log"))) {
      ByteBuffer header = ByteBuffer.wrap(next.readNBytes(JournalSegmentDescriptor.BYTES));
      assertThat(new JournalSegmentDescriptor(header).index()).isEqualTo(entries + 1);
    }
  }

  /// A node that had lost the table would begin generation 2.
  ///
  /// @param starts how many nodes have started since the recording. Each is a failover in the table
  static void assertTableKept(ApiClient api, int starts) throws IOException {
    JsonNode cluster = new ObjectMapper().readTree(api.get("/cluster").text());

    assertThat(cluster.path("generation").asLong()).isOne();
    assertThat(cluster.path("failovers").size()).isGreaterThanOrEqualTo(starts);
  }

  private static Path archive(Release release, TextDatabase.Kind kind) {
    return Recording.FOLDER.resolve(release.version()).resolve(kind.file() + ".raft.zip");
  }
}
