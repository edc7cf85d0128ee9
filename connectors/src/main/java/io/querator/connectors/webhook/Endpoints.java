package io.querator.connectors.webhook;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.querator.api.Texts;
import io.querator.client.message.PushEndpoint;
import io.querator.client.message.PushStatus;
import io.querator.client.push.PushHeaders;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A circuit breaker for each [Endpoint] of a queue. Thread-safe.
///
/// After five requests in a row show that an endpoint is down or overloaded, it *rests*: it gets no
/// requests for a second. Then one trial request is sent. If that fails in the same way, the rest
/// doubles, up to a minute. Any other response ends the rest.
final class Endpoints {
  private static final int TROUBLES_BEFORE_REST = 5;
  private static final Duration REST_FIRST = Duration.ofSeconds(1);
  private static final Duration REST_MAX = Duration.ofMinutes(1);
  private static final Duration FORGET_AFTER = Duration.ofMinutes(15);
  private static final int TRACKED_MAX = 100_000;
  private static final int SHOWN_MAX = 20;
  private static final int ERROR_BYTES_MAX = 200;
  private static final Duration DEFERRAL_MIN = Duration.ofSeconds(2);

  /// When this many URLs of a tenant fail, its further URLs share one endpoint for each host. A
  /// server whose items each have their own URL would otherwise never rest.
  private static final int URLS_MAX = 20;

  /// A partition remembers the place of each grouped item that was given back. At its limit of
  /// 100,000 by default, it serves no other groups, so deferrals must end well before that.
  static final int GROUPED_MAX = 10_000;

  private final InstantSource clock;

  /// The endpoints whose last request failed.
  private final Map<Endpoint, Failing> failing = new HashMap<>();

  /// The tenants that have a failing endpoint.
  private final Map<String, Tenant> tenants = new HashMap<>();

  private Instant settingsUpdatedAt = Instant.MIN;

  /// The sum of [Failing#grouped].
  private int grouped;

  /// Whether an endpoint may be sent a request.
  enum State {
    OPEN,
    /// Its rest is over, and the next request is its trial.
    DUE,
    /// It rests, or its trial is running.
    BLOCKED
  }

  /// A failed request.
  ///
  /// @param isTrouble whether it shows that the endpoint is down or overloaded
  /// @param retryAfter for how long the endpoint has asked to be left alone, or null
  record Failure(String host, String error, boolean isTrouble, @Nullable Duration retryAfter) {}

  /// The permission to send one request. It must be passed to [#ended] or [#abandoned].
  record Permit(Endpoint endpoint, boolean isTrial) {}

  private static final class Tenant {
    int failing;
    Instant succeededAt = Instant.MIN;
  }

  private static final class Failing {
    Instant since = Instant.MIN;
    String host = "";
    String error = "";
    int failures;
    int troubles;
    Duration rest = Duration.ZERO;
    boolean inTrial;

    /// How many items with a group were first leased during its rests.
    int grouped;

    /// When the rest ends, or when the last request failed.
    Instant until = Instant.MIN;

    boolean isResting() {
      return !rest.isZero();
    }
  }

  Endpoints(InstantSource clock) {
    this.clock = clock;
  }

  /// Returns the endpoint for an item of a queue that pushes to prefixes.
  synchronized Endpoint of(String tenant, Map<String, String> headers) {
    String url = headers.getOrDefault(PushHeaders.URL, "");
    Endpoint own = new Endpoint(tenant, url.hashCode());
    Tenant known = tenants.get(tenant);
    return known == null || known.failing < URLS_MAX || failing.containsKey(own)
        ? own
        : new Endpoint(tenant, url.replaceFirst("(://[^/?]*).*", "$1").hashCode());
  }

  /// Whether a tenant with a failing endpoint has recently accepted an item at another one.
  synchronized boolean hasHealthySibling(Endpoint endpoint) {
    Tenant known = tenants.get(endpoint.tenant());
    return known != null && known.succeededAt.isAfter(clock.instant().minus(FORGET_AFTER));
  }

  /// Records that an item with a group has been leased, and has never been given back before.
  synchronized void leasedInGroup(Endpoint endpoint) {
    Failing known = failing.get(endpoint);
    if (known != null && known.isResting()) {
      known.grouped++;
      grouped++;
    }
  }

  /// Whether the items of a resting endpoint may step aside. Otherwise they stay parked.
  synchronized boolean mayDefer(Endpoint endpoint) {
    Failing known = failing.get(endpoint);
    return known == null || known.grouped == 0 || grouped < GROUPED_MAX;
  }

  /// For how long an item of a resting endpoint steps aside for its tenant's other items. The time
  /// grows with the outage. It has whole seconds, so that several items share one release call.
  synchronized Duration deferral(Endpoint endpoint) {
    Failing known = failing.get(endpoint);
    long outage = known == null ? 0 : known.since.until(clock.instant()).toSeconds();
    return Duration.ofSeconds(Math.clamp(outage, DEFERRAL_MIN.toSeconds(), REST_MAX.toSeconds()));
  }

  /// Gives each resting endpoint its trial now, if the queue was updated since the last call.
  synchronized void endRestsAfter(Instant updatedAt) {
    if (updatedAt.isAfter(settingsUpdatedAt)) {
      settingsUpdatedAt = updatedAt;
      Instant now = clock.instant();
      failing.values().stream().filter(Failing::isResting).forEach(known -> known.until = now);
      notifyAll();
    }
  }

  synchronized State state(Endpoint endpoint) {
    Failing known = failing.get(endpoint);
    if (known == null || !known.isResting()) {
      return State.OPEN;
    }
    return known.inTrial || known.until.isAfter(clock.instant()) ? State.BLOCKED : State.DUE;
  }

  /// Waits until the endpoint is not blocked, and returns false if the timeout passes first.
  synchronized boolean awaitUnblocked(Endpoint endpoint, Duration timeout)
      throws InterruptedException {
    long endNanos = System.nanoTime() + timeout.toNanos();
    while (state(endpoint) == State.BLOCKED) {
      long leftNanos = endNanos - System.nanoTime();
      if (leftNanos <= 0) {
        return false;
      }
      Failing known = requireNonNull(failing.get(endpoint));
      long restNanos = known.inTrial ? leftNanos : clock.instant().until(known.until).toNanos();
      TimeUnit.NANOSECONDS.timedWait(this, Math.clamp(restNanos, 1, leftNanos));
    }
    return true;
  }

  /// Returns empty if the endpoint is blocked.
  synchronized Optional<Permit> begin(Endpoint endpoint) {
    State state = state(endpoint);
    if (state == State.DUE) {
      requireNonNull(failing.get(endpoint)).inTrial = true;
    }
    return state == State.BLOCKED
        ? Optional.empty()
        : Optional.of(new Permit(endpoint, state == State.DUE));
  }

  /// For a request that was broken off, and says nothing about its endpoint.
  synchronized void abandoned(Permit permit) {
    Failing known = failing.get(permit.endpoint());
    if (known != null && permit.isTrial()) {
      known.inTrial = false;
      notifyAll();
    }
  }

  /// @param failure null if the request has succeeded
  synchronized void ended(Permit permit, @Nullable Failure failure) {
    abandoned(permit);
    Failing known = failing.get(permit.endpoint());
    // A request that began before the rest neither ends nor doubles it.
    boolean isOutdated = known != null && known.isResting() && !permit.isTrial();
    if (failure == null) {
      if (!isOutdated) {
        forget(permit.endpoint());
        Tenant tenant = tenants.get(permit.endpoint().tenant());
        if (tenant != null) {
          tenant.succeededAt = clock.instant();
        }
      }
    } else if (known != null || failing.size() < TRACKED_MAX) {
      count(known == null ? track(permit.endpoint()) : known, failure, isOutdated);
    }
  }

  private Failing track(Endpoint endpoint) {
    Failing known = new Failing();
    known.since = clock.instant();
    failing.put(endpoint, known);
    tenants.computeIfAbsent(endpoint.tenant(), _ -> new Tenant()).failing++;
    return known;
  }

  private void forget(Endpoint endpoint) {
    Failing removed = failing.remove(endpoint);
    if (removed != null) {
      grouped -= removed.grouped;
      tenants.computeIfPresent(
          endpoint.tenant(), (_, known) -> --known.failing == 0 ? null : known);
    }
  }

  private void count(Failing known, Failure failure, boolean isOutdated) {
    known.host = failure.host();
    known.error = Texts.beginning(failure.error().lines().findFirst().orElse(""), ERROR_BYTES_MAX);
    known.failures++;
    Duration asked = requireNonNullElse(failure.retryAfter(), Duration.ZERO);
    if (isOutdated) {
      known.until = Collections.max(List.of(known.until, clock.instant().plus(asked)));
      return;
    }
    known.troubles = failure.isTrouble() ? known.troubles + 1 : 0;
    known.rest = asked.isZero() ? nextRest(known) : asked;
    known.until = clock.instant().plus(known.rest);
  }

  private static Duration nextRest(Failing known) {
    if (known.troubles > 0 && known.isResting()) {
      return Collections.min(List.of(known.rest.multipliedBy(2), REST_MAX));
    }
    return known.troubles >= TROUBLES_BEFORE_REST ? REST_FIRST : Duration.ZERO;
  }

  /// Forgets the endpoints that have had no items for a long time.
  synchronized void forgetIdle() {
    Instant longAgo = clock.instant().minus(FORGET_AFTER);
    failing.entrySet().stream()
        .filter(entry -> !entry.getValue().inTrial && entry.getValue().until.isBefore(longAgo))
        .map(Map.Entry::getKey)
        .toList()
        .forEach(this::forget);
  }

  /// Returns a status with the failing endpoints and their numbers.
  synchronized PushStatus.Builder status() {
    PushStatus.Builder status =
        PushStatus.newBuilder()
            .setFailing(failing.size())
            .setResting((int) failing.values().stream().filter(Failing::isResting).count());
    Comparator<Failing> worstLast =
        Comparator.comparing(Failing::isResting).thenComparingInt(known -> known.failures);
    failing.entrySet().stream()
        .sorted(
            Map.Entry.<Endpoint, Failing>comparingByValue(worstLast.reversed())
                .thenComparing(entry -> entry.getKey().tenant()))
        .limit(SHOWN_MAX)
        .forEach(entry -> status.addEndpoints(message(entry.getKey().tenant(), entry.getValue())));
    return status;
  }

  private PushEndpoint message(String tenant, Failing known) {
    return PushEndpoint.newBuilder()
        .setTenant(tenant)
        .setHost(known.host)
        .setFailures(known.failures)
        .setError(known.error)
        .setResting(known.isResting())
        .setRestSeconds(Math.max(0, clock.instant().until(known.until).toMillis()) / 1e3)
        .build();
  }
}
