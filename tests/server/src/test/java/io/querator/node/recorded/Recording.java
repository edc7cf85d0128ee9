package io.querator.node.recorded;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/// The two files that a release has left for one kind of database.
///
/// @param rows what the database holds
/// @param exchanges calls that change nothing, and what the node answered that wrote the rows
record Recording(List<String> rows, List<Exchange> exchanges) {
  static final Path FOLDER = Path.of("src", "test", "resources", "recorded");

  static Recording read(Release release, TextDatabase.Kind kind) throws IOException {
    try (var reader =
        new BufferedReader(
            new InputStreamReader(
                new GZIPInputStream(Files.newInputStream(rows(release, kind))), UTF_8))) {
      return new Recording(
          reader.lines().toList(),
          Files.readAllLines(answers(release, kind)).stream().map(Exchange::parse).toList());
    }
  }

  /// When the last item was created, which was shortly before the recording ended.
  Instant madeAt() {
    return exchanges.stream()
        .flatMap(exchange -> exchange.answer().findValuesAsText("created_at").stream())
        .map(Instant::parse)
        .max(Instant::compareTo)
        .orElseThrow();
  }

  void write(Release release, TextDatabase.Kind kind) throws IOException {
    Files.createDirectories(FOLDER.resolve(release.version()));
    Files.write(answers(release, kind), exchanges.stream().map(Exchange::toString).toList());
    try (Writer writer =
        new OutputStreamWriter(
            new GZIPOutputStream(Files.newOutputStream(rows(release, kind))), UTF_8)) {
      writer.write(String.join("\n", rows));
    }
  }

  private static Path rows(Release release, TextDatabase.Kind kind) {
    return FOLDER.resolve(release.version()).resolve(kind.file() + ".rows.gz");
  }

  private static Path answers(Release release, TextDatabase.Kind kind) {
    return FOLDER.resolve(release.version()).resolve(kind.file() + ".answers.jsonl");
  }
}
