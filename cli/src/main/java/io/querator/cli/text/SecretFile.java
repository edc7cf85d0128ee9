package io.querator.cli.text;

import io.querator.client.push.WebhookSecret;
import io.querator.client.text.NotTextException;
import io.querator.client.text.TextReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// Reads webhook signing secrets from a file, so that they do not appear in the list of processes.
public final class SecretFile {
  /// The description of the option `--secret-file`.
  public static final String DESCRIPTION =
      "a file with the signing secret (whsec_...); during a rotation, the new and the old one";

  private SecretFile() {}

  /// Returns the one or two secrets in a file, which are separated by white space.
  ///
  /// @throws UsageException if the file cannot be read or has other content
  public static List<WebhookSecret> read(Path file) {
    try {
      String[] words = TextReader.read(file).strip().split("\\s+", -1);
      if (words.length > 2) {
        throw new UsageException("--secret-file is invalid: it must hold one or two secrets");
      }
      return Stream.of(words).map(WebhookSecret::parse).toList();
    } catch (NotTextException e) {
      throw new UsageException("--secret-file is invalid: " + file + " " + e.getMessage());
    } catch (IOException e) {
      throw new UsageException("--secret-file is invalid: cannot read " + file);
    } catch (IllegalArgumentException e) {
      throw new UsageException("--secret-file is invalid: " + e.getMessage());
    }
  }
}
