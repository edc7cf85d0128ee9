package io.querator.cli.yaml;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// Reads a text file in UTF-8, or in UTF-16 as Windows tools write it. Strips a byte-order mark.
public final class FileText {
  private static final char BYTE_ORDER_MARK = '\uFEFF';

  private static final int BYTES_MAX = 1 << 20;

  private FileText() {}

  /// Reads a file with keys, a password or another secret.
  ///
  /// @throws NotTextException if it is in another encoding
  public static String read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(BYTES_MAX + 1);
      if (bytes.length > BYTES_MAX) {
        throw new IOException("is larger than 1 MiB");
      }
      // Files that were joined for a rotation have a mark at the start of a later line.
      return decode(bytes).replace("\n" + BYTE_ORDER_MARK, "\n");
    }
  }

  static String decode(byte[] bytes) throws NotTextException {
    CharsetDecoder decoder = charset(bytes).newDecoder();
    ByteBuffer in = ByteBuffer.wrap(bytes);
    CharBuffer out = CharBuffer.allocate(bytes.length + 1);
    CoderResult result = decoder.decode(in, out, true);
    out.flip();
    if (result.isError()) {
      throw new NotTextException(1 + (int) out.chars().filter(c -> c == '\n').count());
    }
    boolean marked = !out.isEmpty() && out.charAt(0) == BYTE_ORDER_MARK;
    return out.subSequence(marked ? 1 : 0, out.length()).toString();
  }

  /// Detects the encoding as YAML 1.2.2 section 5.2 does, which assumes that a file starts with a
  /// byte-order mark or an ASCII character.
  private static Charset charset(byte[] bytes) {
    int first = bytes.length < 2 ? -1 : bytes[0] & 0xff;
    int second = bytes.length < 2 ? -1 : bytes[1] & 0xff;
    if (first == 0xff && second == 0xfe || first > 0 && first < 0x80 && second == 0) {
      return StandardCharsets.UTF_16LE;
    }
    if (first == 0xfe && second == 0xff || first == 0 && second > 0 && second < 0x80) {
      return StandardCharsets.UTF_16BE;
    }
    return StandardCharsets.UTF_8;
  }

  /// The file is not valid UTF-8 or UTF-16.
  public static final class NotTextException extends CharacterCodingException {
    private static final long serialVersionUID = 1L;

    private final int line;

    NotTextException(int line) {
      this.line = line;
    }

    /// Returns the 1-based number of the first line that cannot be decoded.
    int line() {
      return line;
    }

    @Override
    public String getMessage() {
      return "is not text in UTF-8: save it in that encoding";
    }
  }
}
