package io.querator.cli.shell;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.querator.cli.text.UsageException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;

/// Reads UTF-8, UTF-16 or UTF-32, with or without a byte-order mark. It converts CRLF and CR line
/// endings to LF, and rejects input that is not text.
public final class TextReader extends Reader {
  /// Marks bytes that cannot be decoded. It is a lone surrogate, which valid text never contains.
  private static final char BROKEN = 0xDC00;

  private static final char MARK = 0xFEFF;

  private final InputStream bytes;
  private final String name;
  private final Charset charset;
  private final Reader decoded;
  private long line = 1;
  private char before = '\n';

  private TextReader(InputStream source, Charset otherwise, String name) throws IOException {
    bytes = new BufferedInputStream(source);
    this.name = name;
    charset = charset(start()).orElse(otherwise);
    decoded =
        new InputStreamReader(
            bytes,
            charset
                .newDecoder()
                .onMalformedInput(CodingErrorAction.REPLACE)
                .onUnmappableCharacter(CodingErrorAction.REPLACE)
                .replaceWith(String.valueOf(BROKEN)));
  }

  /// @param otherwise the encoding to assume if the first bytes do not identify one
  /// @param name the file name, for messages
  public static Reader of(InputStream source, Charset otherwise, String name) throws IOException {
    return new TextReader(source, otherwise, name);
  }

  /// The first bytes, in hexadecimal.
  private String start() throws IOException {
    String start = HexFormat.of().formatHex(peek(2));
    // Read further only if necessary, because a pipe with one short line would block.
    return start.matches("fffe|efbb|..00|00..") ? HexFormat.of().formatHex(peek(4)) : start;
  }

  private byte[] peek(int count) throws IOException {
    bytes.mark(count);
    byte[] peeked = bytes.readNBytes(count);
    bytes.reset();
    return peeked;
  }

  private static Optional<Charset> charset(String start) {
    if (start.matches("fffe0000|..000000")) {
      return Optional.of(StandardCharsets.UTF_32LE);
    }
    if (start.matches("0000(feff|00..)")) {
      return Optional.of(StandardCharsets.UTF_32BE);
    }
    if (start.matches("fffe.*|..00..00")) {
      return Optional.of(StandardCharsets.UTF_16LE);
    }
    if (start.matches("feff|00..00..")) {
      return Optional.of(StandardCharsets.UTF_16BE);
    }
    return start.startsWith("efbbbf") ? Optional.of(UTF_8) : Optional.empty();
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
        char c = checked(into[i]);
        // Concatenated files can have a byte-order mark at the start of any line.
        boolean skipped =
            (c == '\n' && before == '\r') || (c == MARK && (before == '\n' || before == '\r'));
        before = c;
        if (!skipped) {
          into[end++] = c == '\r' ? '\n' : c;
          line += c == '\r' || c == '\n' ? 1 : 0;
        }
      }
    }
    return end - offset;
  }

  private char checked(char c) {
    if (c == 0) {
      throw new UsageException(
          "%s, line %d: text cannot contain the character NUL (0x00). Remove it, decompress a compressed file, save a spreadsheet as CSV, or send a binary file as one item with produce --whole"
              .formatted(name, line));
    }
    if (c == BROKEN && !Character.isHighSurrogate(before)) {
      throw new UsageException(
          "%s, line %d: this is not text in %s; save it as UTF-8, or give produce and import its encoding, such as --charset windows-1252. If the file is compressed, decompress it first"
              .formatted(name, line, charset));
    }
    return c;
  }

  @Override
  public boolean ready() throws IOException {
    // After a CR, the only available character may be its LF, which is skipped.
    return before != '\r' && decoded.ready();
  }

  @Override
  public void close() throws IOException {
    bytes.close();
  }
}
