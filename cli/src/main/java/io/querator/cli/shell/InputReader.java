package io.querator.cli.shell;

import io.querator.cli.text.UsageException;
import io.querator.client.text.NotTextException;
import io.querator.client.text.TextReader;
import java.io.IOException;
import java.io.Reader;
import java.util.function.Function;

/// Converts CRLF and CR line endings to LF, and reports input that is not text as a
/// [UsageException], which parsers pass on.
final class InputReader extends Reader {
  private final TextReader text;
  private final Function<NotTextException, String> message;
  private boolean isAfterCr;

  InputReader(TextReader text, Function<NotTextException, String> message) {
    this.text = text;
    this.message = message;
  }

  @Override
  public int read(char[] into, int offset, int length) throws IOException {
    int end = offset;
    while (end == offset && length > 0) {
      int read;
      try {
        read = text.read(into, offset, length);
      } catch (NotTextException e) {
        throw new UsageException(message.apply(e));
      }
      if (read < 0) {
        return -1;
      }
      for (int i = offset; i < offset + read; i++) {
        char c = into[i];
        if (c != '\n' || !isAfterCr) {
          into[end++] = c == '\r' ? '\n' : c;
        }
        isAfterCr = c == '\r';
      }
    }
    return end - offset;
  }

  @Override
  public boolean ready() throws IOException {
    // After a CR, the only available character may be its LF, which is skipped.
    return !isAfterCr && text.ready();
  }

  @Override
  public void close() throws IOException {
    text.close();
  }
}
