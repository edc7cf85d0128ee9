package io.querator.queue.flow.limit;

import io.querator.storage.catalog.FlowLimit;

/// Enforces a [FlowLimit], with a counter of leased items for `max_leased` and a token bucket for
/// the rate. Owned by the partition loop. Times are microseconds since 1970.
public final class Throttle {
  private static final double MICROS_PER_SECOND = 1e6;

  /// The tolerance for floating-point rounding when whole tokens are counted.
  private static final double SLACK = 1e-9;

  private FlowLimit limit = FlowLimit.NONE;
  private int leased;
  private double tokens;
  private long filledAt;
  private long spentAt;

  /// @param emptyAt the time at which the bucket starts empty. All later deliveries must be
  ///   reported to this throttle
  public Throttle(long emptyAt) {
    filledAt = emptyAt;
    spentAt = emptyAt;
  }

  public FlowLimit limit() {
    return limit;
  }

  public int leased() {
    return leased;
  }

  public void follow(FlowLimit changed, long now) {
    fill(now);
    limit = changed;
    fill(now);
  }

  /// Changes the limit like [#follow], but adds no tokens for the time in which there was no rate.
  ///
  /// @param added tokens from another partition's bucket
  /// @return the tokens that do not fit into the resized bucket
  double resize(FlowLimit changed, double added, long now) {
    fill(now);
    double all = tokens + added;
    limit = changed;
    tokens = changed.rate() == 0 ? 0 : Math.min(all, changed.tokensMax());
    filledAt = now;
    return Math.max(0, all - tokens);
  }

  /// Adds the tokens that have accrued until `now`.
  public void fill(long now) {
    if (limit.rate() > 0 && now >= filledAt) {
      tokens =
          Math.min(limit.tokensMax(), tokens + limit.rate() * (now - filledAt) / MICROS_PER_SECOND);
      filledAt = now;
    }
  }

  /// Returns how many more items may be leased now.
  public int room() {
    if (limit.paused()) {
      return 0;
    }
    int room = limit.maxLeased() == 0 ? Integer.MAX_VALUE : Math.max(0, limit.maxLeased() - leased);
    return limit.rate() == 0 ? room : Math.min(room, (int) (tokens + SLACK));
  }

  /// Returns when an empty bucket gets its next token, or [Long#MAX_VALUE] if it is not empty.
  public long nextToken() {
    return limit.rate() == 0 || tokens + SLACK >= 1
        ? Long.MAX_VALUE
        : filledAt + (long) Math.ceil((1 - tokens) / limit.rate() * MICROS_PER_SECOND);
  }

  public double tokens() {
    return tokens;
  }

  /// Leaves at most `left` tokens in the bucket.
  public void lower(double left, long now) {
    fill(now);
    tokens = Math.min(tokens, left);
  }

  /// Whether the bucket is full, so that past deliveries no longer affect it.
  public boolean isFull() {
    return limit.rate() == 0 || tokens >= limit.tokensMax();
  }

  /// Adds `change` to the number of leased items.
  public void count(int change) {
    leased += change;
  }

  /// Spends one token for a delivery.
  public void spend(long now) {
    spentAt = now;
    add(-1, now);
  }

  /// Dates the last `count` deliveries, whose tokens were spent at the start of their turn, to the
  /// start of their leases. Until then those tokens still took room in the bucket, so a slow turn
  /// must not refill that room.
  public void deliveredAt(int count, long leasedAt) {
    if (limit.rate() > 0) {
      double free = Math.max(0, limit.tokensMax() - count - tokens);
      filledAt = Math.max(filledAt, leasedAt - (long) (free / limit.rate() * MICROS_PER_SECOND));
    }
  }

  /// Refunds the token of a delivery that never reached a worker. There is no refund if a later
  /// delivery was made, because the next delivery could then follow that one too soon.
  public void refund(long deliveredAt, long now) {
    if (deliveredAt >= spentAt) {
      add(1, now);
    }
  }

  private void add(int change, long now) {
    if (limit.rate() > 0) {
      fill(now);
      tokens = Math.min(limit.tokensMax(), tokens + change);
    }
  }
}
