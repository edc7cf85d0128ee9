package io.querator.cli.spawn;

import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What a program reads, and who gets what it writes, as it comes.
///
/// @param stdout null: it writes to that of this process
public record Streams(byte[] stdin, @Nullable Consumer<byte[]> stdout, Consumer<byte[]> stderr) {
  /// What a pipe that is not full takes without a reader.
  static final int WRITE_BYTES = 4096;

  /// All that a pipe holds.
  static final int READ_BYTES = 64 * 1024;

  /// After a program's end, for the rest of a stream that a process in the background keeps open.
  static final Duration LAG = Duration.ofSeconds(1);
}
