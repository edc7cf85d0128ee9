package io.querator.settings;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses paths, and expands `~` and `$HOME` in case no shell has done so.
public final class PathText {
  private static final Pattern HOME = Pattern.compile("(?:~|\\$HOME|\\$\\{HOME})(?:[/\\\\]+(.*))?");

  private PathText() {}

  /// @throws IllegalArgumentException if `text` is not a valid path, or has the form `~user`
  public static Path parse(String text) {
    return parse(text, home());
  }

  public static Path parse(String text, @Nullable String home) {
    Matcher inHome = HOME.matcher(text);
    try {
      if (!inHome.matches()) {
        checkNobodyElses(text);
        return Path.of(text);
      }
      if (home == null) {
        throw new IllegalArgumentException(
            "'" + text + "': this user has no home folder; write the path in full");
      }
      return inHome.group(1) == null ? Path.of(home) : Path.of(home, inHome.group(1));
    } catch (InvalidPathException e) {
      throw new IllegalArgumentException("'" + text + "' is not a path: " + e.getReason(), e);
    }
  }

  private static void checkNobodyElses(String text) {
    if (text.startsWith("~")) {
      throw new IllegalArgumentException(
          "'%s' begins with another user's home folder, which is not looked up; write the path in full, or ./%s for a name that begins with '~'"
              .formatted(text, text));
    }
  }

  /// Finds the home folder as a shell does: from `HOME`, or else from the user's account.
  private static @Nullable String home() {
    String given = System.getenv("HOME");
    String home = given == null || given.isEmpty() ? System.getProperty("user.home") : given;
    return home == null || home.isEmpty() || home.equals("?") ? null : home;
  }
}
