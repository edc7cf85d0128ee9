package io.querator.cli.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.querator.cli.bench.HttpConnection.Answer;
import io.querator.client.RefusalCode;
import io.querator.client.message.Reply;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/// Makes and times the calls of one worker on its connection, one at a time. A call that gets
/// status 454, as during a database failover, is counted and repeated. Used by one thread.
final class Caller {
  private static final int OK = 200;
  private static final int BAD_REQUEST = 400;
  private static final int RETRY_REQUEST = 454;
  private static final Duration PAUSE = Duration.ofMillis(100);

  /// How long one call is repeated before the benchmark gives up.
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private final HttpConnection connection;
  private final Codec codec;
  private final Latencies latencies;
  private final Map<Timed, byte[]> heads = new EnumMap<>(Timed.class);
  private boolean repeated;

  Caller(HttpConnection connection, Codec codec, Latencies latencies) {
    this.connection = connection;
    this.codec = codec;
    this.latencies = latencies;
  }

  /// @return the body of the answer
  /// @throws BenchException if the call does not succeed
  byte[] call(Timed kind, byte[] body) throws IOException {
    return call(kind, body, System.nanoTime());
  }

  /// @param due the planned start by [System#nanoTime()], from which latency is measured
  byte[] call(Timed kind, byte[] body, long due) throws IOException {
    Answer answer = post(kind, body);
    latencies.record(kind, System.nanoTime() - due);
    return checked(kind, answer);
  }

  /// Completes or retries items. If the call had to be repeated, an earlier attempt may already
  /// have ended their leases, which the node answers with 400.
  void endLeases(Timed kind, byte[] body) throws IOException {
    long begun = System.nanoTime();
    Answer answer = post(kind, body);
    latencies.record(kind, System.nanoTime() - begun);
    if (!repeated || answer.status() != BAD_REQUEST) {
      checked(kind, answer);
    }
  }

  /// Whether the last call was sent more than once.
  boolean wasRepeated() {
    return repeated;
  }

  /// Leases items.
  ///
  /// @return the response body, or an empty array if no item arrived, which records no latency
  byte[] lease(byte[] body) throws IOException {
    long begun = System.nanoTime();
    Answer answer = post(Timed.LEASE, body);
    if (saysNoItems(answer)) {
      return new byte[0];
    }
    latencies.record(Timed.LEASE, System.nanoTime() - begun);
    return checked(Timed.LEASE, answer);
  }

  private boolean saysNoItems(Answer answer) throws IOException {
    if (answer.status() != RETRY_REQUEST) {
      return false;
    }
    Reply reply = codec.refusal(answer.body());
    return RefusalCode.of(reply.getDetailsMap()).equals(Optional.of(RefusalCode.NO_ITEMS));
  }

  private Answer post(Timed kind, byte[] body) throws IOException {
    byte[] head = heads.computeIfAbsent(kind, one -> connection.head(one.path(), codec.type()));
    repeated = false;
    long sent = System.nanoTime();
    long deadline = sent + PATIENCE.toNanos();
    Answer answer = connection.post(head, body);
    while (answer.status() == RETRY_REQUEST && !saysNoItems(answer) && sent - deadline < 0) {
      latencies.record(Timed.REPEATED, System.nanoTime() - sent);
      repeated = true;
      LockSupport.parkNanos(PAUSE.toNanos());
      sent = System.nanoTime();
      answer = connection.post(head, body);
    }
    return answer;
  }

  private static byte[] checked(Timed kind, Answer answer) {
    if (answer.status() != OK) {
      throw new BenchException(
          "%s was answered %d: %s".formatted(kind.text(), answer.status(), text(answer)), null);
    }
    return answer.body();
  }

  private static String text(Answer answer) {
    return new String(answer.body(), UTF_8);
  }
}
