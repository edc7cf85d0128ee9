package io.querator.benchmarks.harness;

import io.querator.benchmarks.Storage;
import io.querator.benchmarks.sides.Server;
import io.querator.benchmarks.sides.UnavailableException;
import io.querator.cli.process.CleanUp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/// A temporary directory with a running database. Closing the site removes both.
public record Site(Server database, Path directory, CleanUp cleanUp) implements AutoCloseable {
  /// @param parent where the temporary directory is created
  public static Site open(Storage storage, Path parent, Consumer<String> progress)
      throws IOException {
    Path directory = Files.createTempDirectory(Files.createDirectories(parent), "querator-bench-");
    progress.accept("starting a database in " + directory);
    CleanUp cleanUp = new CleanUp(directory);
    try {
      return new Site(storage.start(directory.resolve("postgres"), progress), directory, cleanUp);
    } catch (UnavailableException | RuntimeException e) {
      try (cleanUp) {
        throw new IOException(e.getMessage(), e);
      }
    }
  }

  @Override
  public void close() throws IOException {
    try (cleanUp) {
      database.close();
    }
  }
}
