package io.querator.client.http;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Opens one TCP connection to a host that may be several machines. Owned by one thread.
///
/// Each address gets an attempt a quarter of a second after the previous one, or as soon as that
/// has failed (RFC 8305). The earlier attempts stay open, and the first to connect wins. The race
/// fails when the first attempts at all addresses have failed.
///
/// A load balancer may send a connection to a machine that is lost, and the kernel's
/// retransmissions take the same route. So after a second, the addresses get further attempts at
/// the same pace. With one of three machines lost, five attempts would still fail one new client in
/// 243.
final class ConnectRace {
  private static final long REPEAT_AFTER_MILLIS = 1000;
  private static final long NEXT_ATTEMPT_MILLIS = 250;
  private static final int REPEATS_MAX = 15;

  private final List<InetSocketAddress> addresses;
  private final List<SocketChannel> attempts = new ArrayList<>();

  /// Of the first attempt at each address.
  private final List<IOException> failures = new ArrayList<>();

  private int started;
  private long nextAttemptMillis;

  private ConnectRace(List<InetSocketAddress> addresses) {
    this.addresses = addresses;
  }

  /// Returns a connected channel in blocking mode.
  ///
  /// @param addresses at least one; no other address is tried
  /// @throws SocketTimeoutException if each address has had `timeoutMillis` to connect
  /// @throws TimeoutException if the timeout of the exchange has passed
  static SocketChannel connect(
      List<InetSocketAddress> addresses, int timeoutMillis, Exchange exchange)
      throws IOException, InterruptedException, TimeoutException {
    ConnectRace race = new ConnectRace(addresses);
    try {
      SocketChannel winner = race.run(timeoutMillis, exchange);
      winner.configureBlocking(true);
      race.attempts.remove(winner);
      return winner;
    } finally {
      race.attempts.forEach(Connection::close);
    }
  }

  private SocketChannel run(int timeoutMillis, Exchange exchange)
      throws IOException, InterruptedException, TimeoutException {
    long began = System.nanoTime();
    long endsAt = timeoutMillis;
    try (Selector selector = Selector.open()) {
      exchange.onAbort(selector::wakeup);
      for (long now = 0; now < endsAt || hasUntried(); now = millisSince(began)) {
        exchange.throwIfEnded();
        SocketChannel winner;
        if (now >= nextAttemptMillis || now >= endsAt) {
          endsAt = hasUntried() ? now + timeoutMillis : endsAt;
          winner = startNext(selector, now);
        } else {
          selector.select(Math.min(nextAttemptMillis, endsAt) - now);
          if (Thread.interrupted()) {
            throw new InterruptedException();
          }
          winner = connected(selector);
        }
        if (winner != null) {
          return winner;
        }
      }
    }
    throw new SocketTimeoutException("Connect timed out");
  }

  private boolean hasUntried() {
    return started < addresses.size();
  }

  /// Returns the new attempt if it has connected at once.
  private @Nullable SocketChannel startNext(Selector selector, long now) throws IOException {
    boolean first = hasUntried();
    InetSocketAddress address = addresses.get(started++ % addresses.size());
    nextAttemptMillis =
        started < addresses.size() + REPEATS_MAX
            ? Math.max(now + NEXT_ATTEMPT_MILLIS, hasUntried() ? 0 : REPEAT_AFTER_MILLIS)
            : Long.MAX_VALUE;
    try {
      SocketChannel channel = SocketChannel.open();
      attempts.add(channel);
      channel.configureBlocking(false);
      if (channel.connect(address)) {
        return channel;
      }
      channel.register(selector, SelectionKey.OP_CONNECT, first);
    } catch (IOException e) {
      failed(first, e);
    }
    return null;
  }

  private @Nullable SocketChannel connected(Selector selector) throws IOException {
    for (SelectionKey key : selector.selectedKeys()) {
      SocketChannel channel = (SocketChannel) key.channel();
      try {
        if (channel.finishConnect()) {
          return channel;
        }
      } catch (IOException e) {
        // The failure has closed the channel, which takes it out of the selector.
        failed(Boolean.TRUE.equals(key.attachment()), e);
      }
    }
    selector.selectedKeys().clear();
    return null;
  }

  /// @param first whether it was the first attempt at its address, which alone counts
  private void failed(boolean first, IOException failure) throws IOException {
    if (!first) {
      return;
    }
    failures.add(failure);
    if (failures.size() == addresses.size()) {
      throw failures.getFirst();
    }
    if (hasUntried()) {
      nextAttemptMillis = 0;
    }
  }

  private static long millisSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
  }
}
