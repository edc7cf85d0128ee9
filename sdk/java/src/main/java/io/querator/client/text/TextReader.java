package io.querator.client.text;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.commons.io.ByteOrderMark.UTF_16BE;
import static org.apache.commons.io.ByteOrderMark.UTF_16LE;
import static org.apache.commons.io.ByteOrderMark.UTF_32BE;
import static org.apache.commons.io.ByteOrderMark.UTF_32LE;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;

/// Reads text in the encoding that its byte order mark selects, or else in a given one. It guesses
/// nothing, and throws [NotTextException] for input that is not text in that encoding.
public final class TextReader extends Reader {
  /// Marks bytes that cannot be decoded, so that their line can be counted. It is a lone surrogate,
  /// which valid text never contains.
  private static final char BROKEN = 0xDC00;

  private static final int MARK_BYTES_MAX = 4;
  private static final int SECRET_BYTES_MAX = 1 << 20;

  private final Charset charset;
  private final Reader decoded;
  private long line = 1;
  private char before = '\n';

  /// @param unmarked the encoding of input that has no byte order mark
  public TextReader(InputStream source, Charset unmarked) throws IOException {
    InputStream bytes = new BufferedInputStream(source);
    charset = select(bytes, unmarked);
    decoded =
        new InputStreamReader(
            bytes,
            charset
                .newDecoder()
                .onMalformedInput(CodingErrorAction.REPLACE)
                .onUnmappableCharacter(CodingErrorAction.REPLACE)
                .replaceWith(String.valueOf(BROKEN)));
  }

  /// Decodes the contents of a file, which is in UTF-8 unless it has a byte order mark.
  public static String decode(byte[] file) throws IOException {
    return new TextReader(new ByteArrayInputStream(file), UTF_8).readAllAsString();
  }

  /// Reads a small file, such as one with keys or a password.
  public static String read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(SECRET_BYTES_MAX + 1);
      if (bytes.length > SECRET_BYTES_MAX) {
        throw new IOException("is larger than 1 MiB");
      }
      return decode(bytes);
    }
  }

  /// Looks only at the bytes that have arrived. On the stream itself, [BOMInputStream] would hold
  /// back a pipe's short first line until the next one comes.
  private static Charset select(InputStream bytes, Charset unmarked) throws IOException {
    byte[] start = new byte[MARK_BYTES_MAX];
    bytes.mark(start.length);
    int length = Math.max(0, bytes.read(start));
    bytes.reset();
    String marked =
        BOMInputStream.builder()
            .setInputStream(new ByteArrayInputStream(start, 0, length))
            .setByteOrderMarks(ByteOrderMark.UTF_8, UTF_16LE, UTF_16BE, UTF_32LE, UTF_32BE)
            .get()
            .getBOMCharsetName();
    return marked == null ? unmarked : Charset.forName(marked);
  }

  /// The encoding in which the input is read.
  public Charset charset() {
    return charset;
  }

  @Override
  public int read(char[] into, int offset, int length) throws IOException {
    int end = offset;
    while (end == offset && length > 0) {
      int read = decoded.read(into, offset, length);
      if (read < 0) {
        return -1;
      }
      for (int i = offset; i < offset + read; i++) {
        char c = into[i];
        if (c == 0 || (c == BROKEN && !Character.isHighSurrogate(before))) {
          throw new NotTextException(line, charset.name(), c == 0);
        }
        // Concatenated files can have a byte order mark at the start of any line.
        if (c != ByteOrderMark.UTF_BOM || (before != '\n' && before != '\r')) {
          into[end++] = c;
        }
        line += c == '\r' || (c == '\n' && before != '\r') ? 1 : 0;
        before = c;
      }
    }
    return end - offset;
  }

  @Override
  public boolean ready() throws IOException {
    return decoded.ready();
  }

  @Override
  public void close() throws IOException {
    decoded.close();
  }
}
