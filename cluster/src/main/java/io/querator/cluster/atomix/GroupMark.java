package io.querator.cluster.atomix;

import io.querator.cluster.link.PeerException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// Says which Raft group the sender of a message belongs to. It follows Atomix's own bytes.
///
/// @param seeds identifies the names of the sender's seed nodes. Of two groups with a leader, the
///   one with the lower value prevails
/// @param log the random id of the sender's log, or [#NO_LOG]
/// @param led whether the sender's group has a leader
record GroupMark(long seeds, long log, boolean led) {
  /// The id of a log that no leader has named yet.
  static final long NO_LOG = 0;

  private static final long MAGIC = 0x9A1F_6C3E_D274_B805L;
  private static final int BYTES = 3 * Long.BYTES + 1;

  /// A received message.
  @SuppressWarnings("ArrayRecordComponent") // It is never compared, and the bytes can be large.
  record Marked(byte[] message, GroupMark mark) {}

  byte[] appendTo(byte[] message) {
    return ByteBuffer.allocate(message.length + BYTES)
        .put(message)
        .putLong(seeds)
        .putLong(log)
        .put((byte) (led ? 1 : 0))
        .putLong(MAGIC)
        .array();
  }

  /// @throws PeerException if the bytes do not end with a mark
  static Marked split(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    int length = bytes.length - BYTES;
    if (length < 0 || in.getLong(bytes.length - Long.BYTES) != MAGIC) {
      throw new PeerException(
          PeerException.Kind.NOT_EXECUTED, "a Raft message does not name its group", null);
    }
    in.position(length);
    GroupMark mark = new GroupMark(in.getLong(), in.getLong(), in.get() == 1);
    return new Marked(Arrays.copyOf(bytes, length), mark);
  }

  /// Whether the two senders belong to one group, as far as their marks show.
  boolean matches(GroupMark other) {
    return seeds == other.seeds && (log == other.log || log == NO_LOG || other.log == NO_LOG);
  }

  /// Whether this log replaces `other`, a different log of the same seed nodes that has no leader.
  /// If neither has a leader, any order will do that all seed nodes agree on.
  boolean replaces(GroupMark other) {
    return seeds == other.seeds && !matches(other) && (led || log > other.log);
  }
}
