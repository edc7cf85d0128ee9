package io.querator.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the commands and the SQL of the outbox guide.
@Tag("long")
final class OutboxPageIT {
  private static final String PAGE = "docs/guides/outbox.md";

  @Test
  void theCommandsWorkAsShown(@TempDir Path directory) throws IOException {
    try (Walkthrough reader = new Walkthrough(OutboxPageIT.class, PAGE, directory)) {
      Shell shell = reader.shell();
      String clients = System.getenv("QUERATOR_TEST_CLIENTS");
      if (clients != null) {
        shell.run("export PATH=\"$PATH:" + clients + "\"");
      }
      shell.assumeInstalled("psql");

      reader.typeThrough("./querator outbox ls");
      // A slow machine may cause other findings, so the exit status is not checked.
      assertThat(shell.run("./querator doctor | grep ^outbox")).contains("1 refused row");
      reader.typeThrough("./querator outbox ddl");
      assertThat(shell.run("./querator items receipts")).doesNotContain("lamp");

      // The reader's own database is another one on the embedded server.
      shell.run("psql -c 'CREATE DATABASE shop'", "psql -v ON_ERROR_STOP=1 -d shop -f outbox.sql");
      reader
          .replace("db.example.com:5432", "$PGHOST:$PGPORT")
          .replace("/run/secrets/shop", "data/postgres/password")
          .typeRest();
      shell.run(
          "psql -d shop -c \"INSERT INTO querator_outbox (queue, payload) VALUES ('invoices', 'from the shop')\"");
      shell.eventually(
          () -> assertThat(shell.run("./querator items invoices")).contains("from the shop"));
    }
  }

  @Test
  void theCodeForFrameworksIsThatOfTheExamples() throws IOException {
    List<String> examples;
    try (Stream<Path> files = Files.walk(Shell.ROOT.resolve("examples/outbox"))) {
      examples =
          files
              .filter(file -> file.toString().matches("(?!.*/node_modules/).*\\.(py|js|java)"))
              .map(file -> unindented(contentOf(file.toFile(), UTF_8)))
              .toList();
    }

    assertThat(
            Pattern.compile("(?s)```(?:python|js|java)\n(.*?)```")
                .matcher(Files.readString(Shell.ROOT.resolve(PAGE)))
                .results()
                .map(block -> unindented(block.group(1))))
        .isNotEmpty()
        .allMatch(block -> examples.stream().anyMatch(example -> example.contains(block)));
  }

  private static String unindented(String code) {
    return code.replaceAll("(?m)^ +", "");
  }
}
