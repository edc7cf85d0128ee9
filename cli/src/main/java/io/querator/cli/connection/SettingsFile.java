package io.querator.cli.connection;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.querator.cli.shell.CommandFailure;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Shell;
import io.querator.client.text.TextReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Properties;

/// A file of properties in `~/.config/querator` that only its owner may read.
record SettingsFile(Path path) {
  static SettingsFile named(String name, Shell shell) {
    Path folder =
        shell
            .variable("XDG_CONFIG_HOME")
            .map(Path::of)
            .orElseGet(() ->
                Path.of(
                    shell.variable("HOME").orElseGet(() -> System.getProperty("user.home")),
                    ".config"));
    return new SettingsFile(folder.resolve("querator").resolve(name + ".properties"));
  }

  /// Empty if there is no file.
  Properties read() {
    Properties properties = new Properties();
    if (Files.exists(path)) {
      try (InputStream bytes = Files.newInputStream(path)) {
        properties.load(new TextReader(bytes, UTF_8));
      } catch (IOException | IllegalArgumentException e) {
        throw new CommandFailure(ExitStatus.FAILED, "cannot read " + path + ": " + e);
      }
    }
    return properties;
  }

  /// Replaces the file atomically.
  void write(Properties properties) throws IOException {
    if (!path.isAbsolute()) {
      throw new IOException(
          "there is no home folder; set HOME or XDG_CONFIG_HOME to an absolute path");
    }
    // a temporary file has mode 0600
    Path next =
        Files.createTempFile(
            Files.createDirectories(requireNonNull(path.getParent())), "next", null);
    try {
      try (Writer text = Files.newBufferedWriter(next)) {
        properties.store(text, "See querator context --help");
      }
      Files.move(next, path, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(next);
    }
  }
}
