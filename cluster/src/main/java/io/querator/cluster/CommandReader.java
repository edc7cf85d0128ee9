package io.querator.cluster;

import io.querator.cluster.OwnershipCommand.Tick;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Decodes the commands of a Raft log in their order. Not thread-safe.
///
/// A stored log can hold 100,000 ticks that differ only in their elapsed time, and a node replays
/// them before its JVM is warm. Such a tick shares the heartbeats of the one before it.
public final class CommandReader {
  /// A tick's elapsed time follows the format version, the kind and the controller's id.
  private static final int ELAPSED_START = 2 + 2 * Long.BYTES;

  private static final int ELAPSED_END = ELAPSED_START + Long.BYTES;

  private byte[] lastBytes = {};
  private @Nullable OwnershipCommand last;

  /// Returns the same as [CommandCodec#decode]. The caller must not change `bytes` afterwards.
  public OwnershipCommand decode(byte[] bytes) {
    if (last instanceof Tick tick && differsOnlyInElapsedTime(bytes)) {
      long elapsed = ByteBuffer.wrap(bytes).getLong(ELAPSED_START);
      return new Tick(tick.controller(), elapsed, tick.leaseMillis(), tick.renewals());
    }
    last = CommandCodec.decode(bytes);
    lastBytes = bytes;
    return last;
  }

  private boolean differsOnlyInElapsedTime(byte[] bytes) {
    int end = lastBytes.length;
    return bytes.length == end
        && Arrays.equals(bytes, 0, ELAPSED_START, lastBytes, 0, ELAPSED_START)
        && Arrays.equals(bytes, ELAPSED_END, end, lastBytes, ELAPSED_END, end);
  }
}
