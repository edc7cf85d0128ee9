package io.querator.cli.text;

import io.querator.settings.PathText;
import java.nio.file.Path;

/// Parses the value of an option that names a file or a folder.
public final class PathArgument {
  private PathArgument() {}

  /// @throws UsageException with the name of the option, if the value is not a valid path
  public static Path parse(String name, String text) {
    try {
      return PathText.parse(text);
    } catch (IllegalArgumentException e) {
      throw new UsageException(name + ": " + e.getMessage());
    }
  }
}
