package io.querator.cluster;

import static java.util.Objects.requireNonNull;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// A heartbeat request to the leader, which responds with the table.
///
/// @param generation together with `index`, identifies the sender's view
/// @param fingerprint the [OwnershipList#fingerprint] of the partitions that the sender has. That
///   of the empty list, 0, asks for the whole table
/// @param load null unless the sender takes part in swaps. It is not written to the Raft log
public record RenewalCall(
    Renewal renewal, long generation, long index, long fingerprint, @Nullable NodeLoad load) {
  static final int VERSION = 1;

  public RenewalCall {
    requireNonNull(renewal, "renewal");
  }

  /// Creates a call that asks for the whole table.
  public RenewalCall(Renewal renewal, long generation, long index) {
    this(renewal, generation, index, 0, null);
  }

  /// Returns a call that asks only for the changes to `known`.
  public RenewalCall knowing(OwnershipList known) {
    return new RenewalCall(renewal, generation, index, known.fingerprint(), load);
  }

  public RenewalCall carrying(NodeLoad latest) {
    return new RenewalCall(renewal, generation, index, fingerprint, latest);
  }

  /// Whether `view` contains changes that the sender has not seen.
  public boolean isBehind(OwnershipView view) {
    return view.generation() > generation
        || (view.generation() == generation && view.changedAt() > index);
  }

  public byte[] encode() {
    return Fields.bytes(
        VERSION,
        out -> {
          CommandCodec.writeRenewal(out, renewal);
          out.writeLong(generation);
          out.writeLong(index);
          out.writeLong(fingerprint);
          if (load != null) {
            writeLoad(out, load);
          }
        });
  }

  /// @throws IllegalArgumentException if the bytes are not a result of [#encode]
  public static RenewalCall decode(byte[] bytes) {
    try (DataInputStream in = Fields.open(VERSION, bytes)) {
      return new RenewalCall(
          CommandCodec.readRenewal(in),
          in.readLong(),
          in.readLong(),
          // The fields up to here never change, so that a node of any release can be recognized.
          in.available() == 0 ? 0 : in.readLong(),
          in.available() == 0 ? null : readLoad(in));
    } catch (IOException e) {
      throw new IllegalArgumentException("a renewal that is cut short", e);
    }
  }

  private static void writeLoad(DataOutputStream out, NodeLoad load) throws IOException {
    out.writeDouble(load.processors());
    out.writeDouble(load.use());
    out.writeDouble(load.busy());
    Fields.writeList(
        out,
        load.partitions(),
        (to, partition) -> {
          Fields.writeKey(to, partition.key());
          to.writeDouble(partition.busy());
        });
  }

  private static NodeLoad readLoad(DataInputStream in) throws IOException {
    return new NodeLoad(
        in.readDouble(),
        in.readDouble(),
        in.readDouble(),
        Fields.readList(
            in, from -> new NodeLoad.Partition(Fields.readKey(from), from.readDouble())));
  }

  /// The response to a heartbeat. [TableHistory] encodes it.
  public sealed interface Answer {
    int NOT_LEADER = 0;
    int CURRENT = 1;
    int DELTA = 3;

    /// The receiver is not the leader, so the heartbeat must be sent elsewhere.
    ///
    /// @param leader the current leader, or null if it is unknown
    record NotLeader(@Nullable NodeId leader) implements Answer {}

    /// The heartbeat was accepted, and the sender's view is up to date.
    record Current() implements Answer {}

    /// The heartbeat was accepted, and the table has changed.
    record Changed(OwnershipView view) implements Answer {}

    /// @param known the list that was passed to [RenewalCall#knowing]
    /// @throws IllegalArgumentException if these are not the bytes of an answer to that call
    static Answer decode(byte[] bytes, OwnershipList known) {
      try (DataInputStream in = Fields.open(VERSION, bytes)) {
        int kind = in.readUnsignedByte();
        return switch (kind) {
          case NOT_LEADER -> new NotLeader(Fields.readOptional(in, Fields::readNode));
          case CURRENT -> new Current();
          case DELTA -> new Changed(DeltaCodec.read(in, known));
          default -> throw new IllegalArgumentException("an answer of unknown kind " + kind);
        };
      } catch (IOException e) {
        throw new IllegalArgumentException("an answer that is cut short", e);
      }
    }
  }
}
