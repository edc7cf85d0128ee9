package io.querator.storage.embedded;

import io.querator.storage.TestDirectories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The data of a new PostgreSQL server, created once in a JVM: a copy is much cheaper than
/// `initdb`.
public final class TestServerData {
  private static @Nullable Path template;

  private TestServerData() {}

  /// Fills a directory for [EmbeddedPostgres#start], and returns it.
  public static Path copyTo(Path directory) throws IOException {
    Files.createDirectories(directory);
    TestAccount.run(List.of("cp", "-Rp", template() + "/.", directory.toString()));
    return directory;
  }

  private static synchronized Path template() throws IOException {
    if (template == null) {
      Path directory = TestDirectories.create("template");
      EmbeddedPostgres.start(directory, TestPrograms.folder(), System.out::println).stop();
      Files.delete(directory.resolve("port"));
      template = directory;
    }
    return template;
  }
}
