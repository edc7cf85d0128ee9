package io.querator.api.work;

import io.querator.access.AccessData;
import io.querator.api.RequestContext;
import io.querator.api.quota.NamespaceQuota;
import io.querator.api.quota.QuotaKind;
import io.querator.api.quota.Quotas;
import io.querator.queue.time.NodeClock;
import io.querator.service.ServedQueue;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Ends a waiting lease request when its caller loses the permission to lease, for example because
/// the API key is deleted or a role is revoked. It also enforces the namespace's quota of waiting
/// requests. Thread-safe.
public final class LeaseWatch {
  private final Quotas quotas;
  private final NodeClock clock;
  private final Set<Waiting> all = ConcurrentHashMap.newKeySet();

  public LeaseWatch(AccessData access, Quotas quotas, NodeClock clock) {
    this.quotas = quotas;
    this.clock = clock;
    access.onChange(() -> all.forEach(Waiting::check));
  }

  /// Starts to watch a request. The caller must close the result when the request ends.
  ///
  /// @throws io.querator.api.ReplyException if the namespace has exceeded its quota of calls per
  ///   second
  Waiting begin(ServedQueue queue, RequestContext context) {
    quotas.checkCall(queue.record().namespace());
    Waiting waiting = new Waiting(queue, context);
    if (context.caller().enforced()) {
      all.add(waiting);
    }
    return waiting;
  }

  /// A lease request that is being watched.
  final class Waiting implements AutoCloseable {
    private final ServedQueue queue;
    private final RequestContext context;
    private final long jumpedMicros = clock.jumpedMicros();
    private volatile @Nullable Runnable end;
    private volatile boolean ended;

    /// The quota that counts this request as waiting. Null if the namespace has no quota, or the
    /// request is not waiting.
    private @Nullable NamespaceQuota quota;

    private boolean tooMany;

    private Waiting(ServedQueue queue, RequestContext context) {
      this.queue = queue;
      this.context = context;
    }

    /// Called when the request starts to wait.
    ///
    /// @param how the action that ends the wait
    void endBy(Runnable how) {
      end = how;
      if (context.caller().enforced()) {
        // The rights may have changed before `end` was set.
        check();
      }
      NamespaceQuota limit = quotas.of(queue.record().namespace());
      if (limit == null) {
        return;
      }
      if (limit.waits()) {
        quota = limit;
      } else {
        tooMany = true;
        how.run();
      }
    }

    private void check() {
      Runnable how = end;
      if (how != null && !mayLease()) {
        ended = true;
        how.run();
      }
    }

    private boolean mayLease() {
      Instant now = clock.calendar().instant();
      return context.access().mayStillLease(queue.record().namespace(), queue.name(), now);
    }

    /// Returns whether the request was ended because its caller lost the permission. It must then
    /// not receive any items.
    boolean isEnded() {
      // The wait is limited to the lifetime of the key, which a jump of the clock shortens.
      return ended || (clock.jumpedMicros() != jumpedMicros && !mayLease());
    }

    /// @throws io.querator.api.ReplyException if the caller may no longer lease, or if the request
    ///   exceeded the quota of waiting requests
    void recheck() {
      String namespace = queue.record().namespace();
      context.access().recheckLease(namespace, queue.name(), clock.calendar().instant());
      NamespaceQuota limit = tooMany ? quotas.of(namespace) : null;
      if (limit != null) {
        throw Quotas.exceeded(namespace, limit, QuotaKind.WAITING);
      }
    }

    @Override
    public void close() {
      all.remove(this);
      if (quota != null) {
        quota.waited();
      }
    }
  }
}
