package io.querator.cli.work;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.util.function.Consumer;

/// Finds lines such as `progress: 3/12` in a program's stderr. Used by one thread.
final class ProgressLines implements Consumer<byte[]> {
  private static final String PREFIX = "progress: ";

  /// An invalid byte is decoded as three bytes, and the text must still fit into 256.
  private static final int LINE_BYTES_MAX = PREFIX.length() + 85;

  private final ByteArrayOutputStream line = new ByteArrayOutputStream();
  private final Consumer<String> report;

  ProgressLines(Consumer<String> report) {
    this.report = report;
  }

  @Override
  public void accept(byte[] chunk) {
    for (byte next : chunk) {
      if (next == '\n') {
        String text = line.toString(UTF_8);
        line.reset();
        if (text.startsWith(PREFIX)) {
          report.accept(text.substring(PREFIX.length()).strip());
        }
      } else if (next != 0 && line.size() < LINE_BYTES_MAX) {
        line.write(next);
      }
    }
  }
}
