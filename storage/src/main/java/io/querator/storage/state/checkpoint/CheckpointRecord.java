package io.querator.storage.state.checkpoint;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.querator.storage.StorageException;
import io.querator.storage.item.ItemContent;
import io.querator.storage.state.StateEntry;
import io.querator.storage.state.StateKey;
import java.nio.ByteBuffer;

/// A named value of a job: the outcome of a step, or a signal.
///
/// It is not stored as JSON, because escaping could make the value six times as large.
///
/// @param at when it was stored, in microseconds since 1970, or 0 if it has not been stored yet
public record CheckpointRecord(Kind kind, String name, String value, long at) {
  private static final int HEADER_BYTES = 1 + Long.BYTES + Short.BYTES;

  /// An upper bound for the size of a stored record without its value.
  public static final int OVERHEAD_BYTES = 350;

  /// What the record stands for. The letters are stored.
  public enum Kind {
    STEP('s'),
    REJECTED_STEP('r'),
    SIGNAL('g'),
    TIMED_OUT_SIGNAL('t');

    private final byte letter;

    Kind(char letter) {
      this.letter = (byte) letter;
    }

    /// Whether the name belongs to the name space of signals.
    public boolean isSignal() {
      return this == SIGNAL || this == TIMED_OUT_SIGNAL;
    }

    private static Kind of(byte letter) {
      for (Kind kind : values()) {
        if (kind.letter == letter) {
          return kind;
        }
      }
      throw new StorageException.Corrupt("unknown kind of checkpoint: " + letter, null);
    }
  }

  public CheckpointRecord storedAt(long time) {
    return new CheckpointRecord(kind, name, value, time);
  }

  public int valueBytes() {
    return Math.toIntExact(ItemContent.utf8Bytes(value));
  }

  public StateEntry encode(StateKey key) {
    byte[] nameBytes = name.getBytes(UTF_8);
    byte[] valueBytes = value.getBytes(UTF_8);
    ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + nameBytes.length + valueBytes.length);
    bytes.put(kind.letter).putLong(at).putShort((short) nameBytes.length);
    return new StateEntry(key, bytes.put(nameBytes).put(valueBytes).array());
  }

  public static CheckpointRecord decode(StateEntry entry) {
    byte[] bytes = entry.value();
    ByteBuffer header = ByteBuffer.wrap(bytes);
    Kind kind = Kind.of(header.get());
    long at = header.getLong();
    int valueStart = HEADER_BYTES + header.getShort();
    return new CheckpointRecord(
        kind,
        new String(bytes, HEADER_BYTES, valueStart - HEADER_BYTES, UTF_8),
        new String(bytes, valueStart, bytes.length - valueStart, UTF_8),
        at);
  }
}
