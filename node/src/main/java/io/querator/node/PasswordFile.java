package io.querator.node;

import static java.util.Objects.requireNonNull;

import io.querator.client.text.TextReader;
import io.querator.storage.url.PasswordSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A database password that is read from its file for each login, so that it can be rotated while
/// the node runs. While the file is missing or empty, as in the middle of a replacement, the last
/// password stays in use. Thread-safe.
final class PasswordFile implements PasswordSource {
  private static final Logger log = LoggerFactory.getLogger(PasswordFile.class);

  /// Only line breaks are trimmed, because a password may end with a space.
  private static final Pattern LINE_END = Pattern.compile("[\\r\\n]+\\z");

  private final Path file;
  private final AtomicReference<String> last;
  private final AtomicBoolean unreadable = new AtomicBoolean();

  private PasswordFile(Path file, String first) {
    this.file = file;
    this.last = new AtomicReference<>(first);
  }

  /// Reads the file for the first time. A pipe, such as `/dev/stdin`, is never read again.
  static PasswordSource open(Path file) throws IOException {
    String first = read(file);
    return Files.isRegularFile(file) ? new PasswordFile(file, first) : () -> first;
  }

  private static String read(Path file) throws IOException {
    return LINE_END.matcher(TextReader.read(file)).replaceFirst("");
  }

  @Override
  public String current() {
    String previous = requireNonNull(last.get());
    try {
      String password = read(file);
      if (password.isEmpty() && !previous.isEmpty()) {
        throw new IOException("the file is empty");
      }
      unreadable.set(false);
      if (!password.equals(previous) && last.compareAndSet(previous, password)) {
        log.atInfo().addKeyValue("file", file).log("the password file has changed");
      }
      return password;
    } catch (IOException e) {
      if (!unreadable.getAndSet(true)) {
        log.atWarn()
            .addKeyValue("file", file)
            .addKeyValue("problem", e.toString())
            .log("cannot read the password file; using the last password that it contained");
      }
      return previous;
    }
  }
}
