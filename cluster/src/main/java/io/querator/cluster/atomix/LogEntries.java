package io.querator.cluster.atomix;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import io.atomix.primitive.operation.PrimitiveOperation;
import io.atomix.protocols.raft.partition.impl.RaftNamespaces;
import io.atomix.protocols.raft.storage.log.entry.CloseSessionEntry;
import io.atomix.protocols.raft.storage.log.entry.CommandEntry;
import io.atomix.protocols.raft.storage.log.entry.ConfigurationEntry;
import io.atomix.protocols.raft.storage.log.entry.InitializeEntry;
import io.atomix.protocols.raft.storage.log.entry.KeepAliveEntry;
import io.atomix.protocols.raft.storage.log.entry.MetadataEntry;
import io.atomix.protocols.raft.storage.log.entry.OpenSessionEntry;
import io.atomix.protocols.raft.storage.log.entry.QueryEntry;
import io.atomix.utils.serializer.Namespace;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.IntPredicate;

/// Writes Raft log entries in Atomix's format, and adds an end-of-log marker after each entry.
///
/// When a new leader replaces entries, Atomix erases only the header of the first. If a new entry
/// ends at the same byte as an old entry, the following old entry reappears with a valid checksum.
/// Because readers read ahead, they would apply that entry and never find another.
final class LogEntries extends Serializer<Object> {
  private static final List<Class<?>> KINDS =
      List.of(
          CloseSessionEntry.class,
          CommandEntry.class,
          ConfigurationEntry.class,
          InitializeEntry.class,
          KeepAliveEntry.class,
          MetadataEntry.class,
          OpenSessionEntry.class,
          QueryEntry.class);

  /// The marker, which is written where the next entry's length will be.
  private static final int END = 0;

  /// How Kryo begins a [CommandEntry] of [OwnershipService#APPLY], up to the length of its value.
  private static final byte[] APPLY =
      HexFormat.of().parseHex("e20401e304010301" + "6170706cf9" + "010101");

  private final Class<?> kind;
  private final IntPredicate endsFile;

  private LogEntries(Class<?> kind, IntPredicate endsFile) {
    this.kind = kind;
    this.endsFile = endsFile;
  }

  /// Returns a namespace whose encoding is identical to that of [RaftNamespaces#RAFT_STORAGE].
  ///
  /// @param endsFile whether an entry that would begin at this position goes to a new file instead
  static Namespace namespace(IntPredicate endsFile) {
    Namespace.Builder all = Namespace.builder().register(RaftNamespaces.RAFT_STORAGE);
    for (Class<?> kind : KINDS) {
      int id = RaftNamespaces.RAFT_STORAGE.run(kryo -> kryo.getRegistration(kind).getId());
      all.nextId(id).register(new LogEntries(kind, endsFile), kind);
    }
    return all.build();
  }

  @Override
  public void write(Kryo kryo, Output log, Object entry) {
    if (endsFile.test(log.position())) {
      // Atomix takes this for the end of the file, and writes the entry to a new one.
      throw new KryoException("the log file is full");
    }
    plain(kryo).write(kryo, log, entry);
    int next = log.position();
    log.writeInt(END);
    log.setPosition(next);
  }

  @Override
  public Object read(Kryo kryo, Input log, Class<Object> type) {
    return kind == CommandEntry.class && skip(log, APPLY)
        ? readApply(log)
        : plain(kryo).read(kryo, log, type);
  }

  /// Skips `expected` if the input continues with it.
  private static boolean skip(Input log, byte[] expected) {
    int start = log.position();
    if (log.limit() - start >= expected.length
        && Arrays.equals(log.readBytes(expected.length), expected)) {
      return true;
    }
    log.setPosition(start);
    return false;
  }

  /// Reads the rest of a command without reflection, because a start reads each entry three times.
  /// Kryo writes the fields in alphabetical order.
  private static CommandEntry readApply(Input log) {
    byte[] value = log.readBytes(log.readVarInt(true) - 1);
    long sequence = log.readVarLong(false);
    long session = log.readVarLong(false);
    long term = log.readVarLong(false);
    long timestamp = log.readVarLong(false);
    return new CommandEntry(
        term, timestamp, session, sequence, new PrimitiveOperation(OwnershipService.APPLY, value));
  }

  /// Returns the default serializer. Each Kryo instance needs its own, which is cached because it
  /// is expensive to create.
  @SuppressWarnings("unchecked") // Kryo 4 has raw types
  private Serializer<Object> plain(Kryo kryo) {
    if (!kryo.getContext().containsKey(this)) {
      kryo.getContext().put(this, kryo.getDefaultSerializer(kind));
    }
    return (Serializer<Object>) kryo.getContext().get(this);
  }
}
