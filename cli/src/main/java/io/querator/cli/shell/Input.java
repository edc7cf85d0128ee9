package io.querator.cli.shell;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_32;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.querator.cli.text.UsageException;
import io.querator.client.text.NotTextException;
import io.querator.client.text.TextReader;
import java.io.BufferedReader;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.file.Path;

/// A file that a command reads, or stdin for `-`.
public record Input(Shell shell, Path file) {
  public static final Path STDIN = Path.of("-");

  /// The name to use in messages.
  public String name() {
    return file.equals(STDIN) ? "stdin" : file.toString();
  }

  public InputStream bytes() throws IOException {
    // Files.newInputStream cannot tell what is available in a named pipe
    return file.equals(STDIN) ? shell.in() : new FileInputStream(file.toFile());
  }

  /// Opens the input of a command that has the option `--charset`.
  ///
  /// @param charset the encoding of input that has no byte order mark
  public Reader reader(Charset charset) throws IOException {
    TextReader text = new TextReader(bytes(), charset);
    // Java would assume big-endian, and read the other order as Chinese characters.
    if (text.charset().equals(UTF_16) || text.charset().equals(UTF_32)) {
      text.close();
      throw new UsageException(
          "%s has no byte order mark, so name the order: --charset %2$sLE or --charset %2$sBE"
              .formatted(name(), charset));
    }
    return new InputReader(text, this::adviseCharset);
  }

  private String adviseCharset(NotTextException e) {
    String problem =
        e.isNul()
            ? "text cannot contain the character NUL (0x00). For UTF-16 without a byte order mark, add --charset UTF-16LE or UTF-16BE. Otherwise remove it, decompress a compressed file, save a spreadsheet as CSV, or send a binary file as one item with produce --whole"
            : "this is not text in "
                + e.charset()
                + "; save it as UTF-8, or give its encoding, such as --charset windows-1252. If the file is compressed, decompress it first";
    return name() + ", line " + e.line() + ": " + problem;
  }

  /// Reads the whole input, which is in UTF-8 unless it has a byte order mark.
  public String text(int charsMax) throws IOException {
    try (Reader reader =
        new BufferedReader(
            new InputReader(new TextReader(bytes(), UTF_8), e -> name() + ": " + e))) {
      StringBuilder text = new StringBuilder();
      for (int c = reader.read(); c >= 0; c = reader.read()) {
        if (text.append((char) c).length() > charsMax) {
          throw new UsageException(name() + " has more than " + charsMax + " characters");
        }
      }
      return text.toString();
    }
  }
}
