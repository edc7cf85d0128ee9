package io.querator.storage.state.checkpoint;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.querator.storage.StorageException;
import io.querator.storage.item.ItemContent;
import io.querator.storage.state.StateEntry;
import io.querator.storage.state.StateKey;
import io.querator.storage.state.StateKind;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// A named value of a job: the outcome of a step, the state of a loop, or a signal.
///
/// It is not stored as JSON, because escaping could make the value six times as large.
///
/// A checkpoint with a large value is stored twice: whole under its [#largeKey], and without the
/// value under its own key. A reader thus learns the size before it needs the memory, and the
/// partition loop never reads a large value.
///
/// @param at when it was stored, in microseconds since 1970, or 0 if it has not been stored yet
/// @param omitted where the value is, if it is large and has not been read. `value` is then empty
public record CheckpointRecord(
    Kind kind, String name, String value, long at, Round round, @Nullable Omitted omitted) {
  /// A value of more bytes is *large*.
  public static final int INLINE_BYTES_MAX = 64 << 10;

  /// An upper bound for the size of a stored record without its value.
  public static final int OVERHEAD_BYTES = 600;

  private static final int HEADER_BYTES = 1 + Long.BYTES + Short.BYTES;

  /// Precedes the round and the size of an omitted value, in the records that have either.
  private static final byte EXTENSION = '+';

  private static final int EXTENSION_BYTES = 2 + Short.BYTES + 2 * Integer.BYTES;

  /// The key of the whole record, and the size of its value.
  public record Omitted(StateKey key, int bytes) {}

  public CheckpointRecord(Kind kind, String name, String value, long at) {
    this(kind, name, value, at, Round.NONE, null);
  }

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
    return new CheckpointRecord(kind, name, value, time, round, omitted);
  }

  public CheckpointRecord with(Round changed) {
    return new CheckpointRecord(kind, name, value, at, changed, omitted);
  }

  /// Returns what is stored under `key` if the value is large.
  public CheckpointRecord withoutValue(StateKey key) {
    return new CheckpointRecord(
        kind, name, "", at, round, new Omitted(largeKey(key), valueBytes()));
  }

  public static StateKey largeKey(StateKey key) {
    return new StateKey(StateKind.LARGE_CHECKPOINT, key.name());
  }

  /// Returns the size of the value, even if it is omitted.
  public int valueBytes() {
    return omittedBytes() + Math.toIntExact(ItemContent.utf8Bytes(value));
  }

  public int omittedBytes() {
    return omitted == null ? 0 : omitted.bytes();
  }

  int inlineBytes() {
    return isLarge() ? 0 : valueBytes();
  }

  public boolean isLarge() {
    return valueBytes() > INLINE_BYTES_MAX;
  }

  public StateEntry encode(StateKey key) {
    byte[] extension = extension();
    byte[] nameBytes = name.getBytes(UTF_8);
    byte[] valueBytes = value.getBytes(UTF_8);
    ByteBuffer bytes =
        ByteBuffer.allocate(extension.length + HEADER_BYTES + nameBytes.length + valueBytes.length);
    bytes.put(extension).put(kind.letter).putLong(at).putShort((short) nameBytes.length);
    return new StateEntry(key, bytes.put(nameBytes).put(valueBytes).array());
  }

  private byte[] extension() {
    if (round.equals(Round.NONE) && omitted == null) {
      return new byte[0];
    }
    byte[] loop = round.loop().getBytes(UTF_8);
    ByteBuffer bytes = ByteBuffer.allocate(EXTENSION_BYTES + loop.length).put(EXTENSION);
    bytes.putShort((short) loop.length).put(loop).putInt(round.number());
    return bytes.put((byte) (round.finished() ? 1 : 0)).putInt(omittedBytes()).array();
  }

  public static CheckpointRecord decode(StateEntry entry) {
    ByteBuffer bytes = ByteBuffer.wrap(entry.value());
    Round round = Round.NONE;
    int omittedBytes = 0;
    byte letter = bytes.get();
    if (letter == EXTENSION) {
      round = new Round(text(bytes, bytes.getShort()), bytes.getInt(), bytes.get() != 0);
      omittedBytes = bytes.getInt();
      letter = bytes.get();
    }
    Kind kind = Kind.of(letter);
    long at = bytes.getLong();
    String name = text(bytes, bytes.getShort());
    Omitted omitted = omittedBytes == 0 ? null : new Omitted(largeKey(entry.key()), omittedBytes);
    return new CheckpointRecord(kind, name, text(bytes, bytes.remaining()), at, round, omitted);
  }

  private static String text(ByteBuffer bytes, int length) {
    String text = new String(bytes.array(), bytes.position(), length, UTF_8);
    bytes.position(bytes.position() + length);
    return text;
  }
}
