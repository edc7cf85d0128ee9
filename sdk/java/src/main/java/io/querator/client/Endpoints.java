package io.querator.client;

import java.net.URI;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;

/// Picks node addresses round-robin, and temporarily skips those that have failed. Thread-safe.
final class Endpoints {
  /// How long an unreachable address is skipped, if there is another.
  static final Duration REST = Duration.ofSeconds(1);

  /// How long an address is skipped after a timeout. It is longer because each attempt is slow.
  static final Duration SILENT_REST = Duration.ofSeconds(30);

  private final List<String> bases;
  private final LongSupplier nanoTime;
  private final AtomicInteger turn = new AtomicInteger();

  /// For each address, the `nanoTime` until which it is skipped.
  private final AtomicLongArray restsUntil;

  Endpoints(List<URI> nodes, LongSupplier nanoTime) {
    this.bases = nodes.stream().map(Endpoints::withoutLastSlash).toList();
    this.nanoTime = nanoTime;
    this.restsUntil = new AtomicLongArray(bases.size());
    long now = nanoTime.getAsLong();
    for (int i = 0; i < bases.size(); i++) {
      restsUntil.set(i, now);
    }
  }

  private static String withoutLastSlash(URI node) {
    String text = node.toString();
    return text.endsWith("/") ? text.substring(0, text.length() - 1) : text;
  }

  Endpoint next() {
    return next(new BitSet());
  }

  /// @param excluded indexes of addresses that must not be returned; at least one must be left
  Endpoint next(BitSet excluded) {
    return from(turn.getAndIncrement(), excluded);
  }

  /// Picks at random. Taking turns with other calls could miss an address forever, if the calls
  /// repeat in a cycle that is as long as the list.
  Endpoint any() {
    return from(ThreadLocalRandom.current().nextInt(bases.size()), new BitSet());
  }

  private Endpoint from(int first, BitSet excluded) {
    long now = nanoTime.getAsLong();
    for (int i = 0; i < bases.size(); i++) {
      int index = Math.floorMod(first + i, bases.size());
      if (!excluded.get(index) && restsUntil.get(index) - now <= 0) {
        return new Endpoint(index, bases.get(index));
      }
    }
    int index = excluded.nextClearBit(Math.floorMod(first, bases.size()));
    index = index < bases.size() ? index : excluded.nextClearBit(0);
    return new Endpoint(index, bases.get(index));
  }

  /// Whether the address is currently skipped.
  boolean isResting(Endpoint endpoint) {
    return restsUntil.get(endpoint.index()) - nanoTime.getAsLong() > 0;
  }

  void unreachable(Endpoint endpoint) {
    restsUntil.set(endpoint.index(), nanoTime.getAsLong() + REST.toNanos());
  }

  void silent(Endpoint endpoint) {
    restsUntil.set(endpoint.index(), nanoTime.getAsLong() + SILENT_REST.toNanos());
  }

  /// Stops skipping the address. Its timeout may have been caused by waiting for another node.
  void answered(Endpoint endpoint) {
    restsUntil.set(endpoint.index(), nanoTime.getAsLong() - REST.toNanos());
  }

  int count() {
    return bases.size();
  }

  /// One address of a node.
  record Endpoint(int index, String base) {
    URI at(String path) {
      return URI.create(base + path);
    }
  }
}
