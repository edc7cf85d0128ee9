package io.querator.client.internal.testing;

import io.querator.client.QueratorException;
import io.querator.client.Text;
import io.querator.client.internal.base.Timestamps;
import io.querator.client.internal.client.ProduceChecks;
import io.querator.client.internal.steps.Records;
import io.querator.client.internal.steps.Records.Key;
import io.querator.client.message.Checkpoint;
import io.querator.client.message.QueueCheckpointRequest;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The checkpoints of one fake job, with the rules and limits of a node. Guarded by its owner.
final class FakeCheckpoints {
  private final Map<Key, Checkpoint> byKey = new LinkedHashMap<>();
  private final Usage written = new Usage();
  private final Usage sent = new Usage();

  private static final class Usage {
    int count;
    int bytes;
  }

  FakeCheckpoints(List<Checkpoint> initial) {
    initial.forEach(this::put);
  }

  List<Checkpoint> list() {
    return List.copyOf(byKey.values());
  }

  boolean isEmpty() {
    return byKey.isEmpty();
  }

  boolean has(Key key) {
    return byKey.containsKey(key);
  }

  Checkpoint write(QueueCheckpointRequest request, Instant now) {
    boolean advances = request.getLoop().isEmpty() && request.getRound() > 1;
    if (advances) {
      for (Checkpoint one : list()) {
        if (one.getLoop().equals(request.getName())) {
          account(byKey.remove(Key.of(one)), -1);
        }
      }
    }
    Checkpoint checkpoint =
        Checkpoint.newBuilder()
            .setName(request.getName())
            .setValue(request.getValue())
            .setRejected(request.getRejected())
            .setSignal(request.getTimedOut())
            .setTimedOut(request.getTimedOut())
            .setLoop(request.getLoop())
            .setRound(request.getRound())
            .setFinished(request.getFinished())
            .setAt(Timestamps.of(now))
            .build();
    return store(checkpoint, advances || request.getReplace());
  }

  Checkpoint signal(String name, String value, Instant now) {
    ProduceChecks.require(
        Text.utf8Bytes(value) <= Records.SIGNAL_BYTES_MAX,
        "value is invalid; it can have at most 64 KiB");
    return store(
        Checkpoint.newBuilder()
            .setSignal(true)
            .setName(name)
            .setValue(value)
            .setAt(Timestamps.of(now))
            .build(),
        false);
  }

  private Checkpoint store(Checkpoint checkpoint, boolean replace) {
    Checkpoint before = byKey.get(Key.of(checkpoint));
    if (before != null && !replace) {
      return before;
    }
    Usage usage = usageOf(checkpoint);
    boolean hasRoom = usage.bytes < Records.TOTAL_BYTES_MAX;
    boolean fits =
        before == null
            ? hasRoom && usage.count < Records.COUNT_MAX
            : hasRoom || bytes(checkpoint) <= bytes(before);
    if (!fits) {
      throw new QueratorException(
          "a job can have at most 10,000 checkpoints and 16 MiB",
          Map.of("limit", hasRoom ? "checkpoints" : "bytes"));
    }
    put(checkpoint);
    return checkpoint.toBuilder().setCreated(true).build();
  }

  private void put(Checkpoint checkpoint) {
    account(checkpoint, 1);
    account(byKey.put(Key.of(checkpoint), checkpoint), -1);
  }

  private void account(@Nullable Checkpoint checkpoint, int sign) {
    if (checkpoint != null) {
      usageOf(checkpoint).count += sign;
      usageOf(checkpoint).bytes += sign * bytes(checkpoint);
    }
  }

  private Usage usageOf(Checkpoint checkpoint) {
    return Records.isSent(checkpoint) ? sent : written;
  }

  private static int bytes(Checkpoint checkpoint) {
    return Text.utf8Bytes(checkpoint.getValue());
  }
}
