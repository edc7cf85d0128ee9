package io.querator.cli.job;

import com.google.protobuf.ByteString;
import io.querator.cli.shell.Shell;
import io.querator.cli.text.UsageException;
import io.querator.client.Text;
import java.io.IOException;
import java.io.InputStream;

/// Reads the value of a checkpoint or signal.
final class CheckpointValue {
  private static final int BYTES_MAX = 64 * 1024;
  private static final String RULE =
      "a value must be UTF-8 text of up to 64 KiB, without NUL; store larger data elsewhere and pass its address";

  private CheckpointValue() {}

  /// Returns the argument, or reads stdin if it is `-`.
  static String of(String argument, Shell shell) throws IOException {
    return argument.equals("-") ? decode(read(shell.in())) : argument;
  }

  /// Reads enough for the largest value, its line break, and one byte that shows that there is
  /// more.
  static byte[] read(InputStream in) throws IOException {
    return in.readNBytes(BYTES_MAX + 2);
  }

  /// Returns the text without its last line break.
  ///
  /// @throws UsageException if a node would not store the text
  static String decode(byte[] bytes) {
    boolean endsLine = bytes.length > 0 && bytes[bytes.length - 1] == '\n';
    ByteString value = ByteString.copyFrom(bytes, 0, bytes.length - (endsLine ? 1 : 0));
    if (value.size() > BYTES_MAX
        || !value.isValidUtf8()
        || Text.containsNul(value.toStringUtf8())) {
      throw new UsageException(RULE);
    }
    return value.toStringUtf8();
  }
}
