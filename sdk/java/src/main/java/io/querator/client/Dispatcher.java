package io.querator.client;

import com.google.protobuf.Message;
import io.querator.client.Attempt.Failure;
import io.querator.client.Attempt.Kind;
import io.querator.client.Attempt.Success;
import io.querator.client.Endpoints.Endpoint;
import io.querator.client.Owners.Partition;
import io.querator.client.Owners.Route;
import io.querator.client.QueratorException.Answer;
import io.querator.client.message.QueueProduceRequest;
import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
import java.util.BitSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Retries a call until it succeeds, must not be retried, or times out. Thread-safe.
final class Dispatcher implements AutoCloseable {
  /// The least remaining time that is worth another attempt. Nodes reject timeouts of 10 ms or
  /// less.
  private static final Duration ATTEMPT_MIN =
      // Avoid multipliedBy: initializing BigDecimal takes a tenth of a short program's run time.
      Duration.ofNanos(2 * Limits.REQUEST_TIMEOUT_MIN_EXCLUSIVE.toNanos());

  /// A node counts as unresponsive only if an attempt has waited at least this long for it.
  private static final Duration SILENT_AFTER = Duration.ofMillis(500);

  private final ClientSettings settings;
  private final LongSupplier clock;
  private final Endpoints endpoints;
  private final Owners owners;
  private final NextKeys keys;
  private final HttpTransport transport;
  private final @Nullable LocalCalls local;

  /// One permit for each call under way.
  private final Semaphore permits;

  private final AtomicBoolean closing = new AtomicBoolean();

  /// Released when the client is closed, which ends the waits between attempts.
  private final CountDownLatch closed = new CountDownLatch(1);

  /// @param clock as [System#nanoTime()]
  Dispatcher(ClientSettings settings, LongSupplier clock) {
    this(settings, clock, null);
  }

  /// @param local executes the calls instead of a node on the network; may be null
  Dispatcher(ClientSettings settings, LongSupplier clock, @Nullable LocalCalls local) {
    this.local = local;
    this.settings = settings;
    this.clock = clock;
    this.endpoints = new Endpoints(settings.nodes(), clock);
    this.owners = new Owners(endpoints);
    this.keys = new NextKeys(owners, InstantSource.system());
    this.transport = new HttpTransport(settings);
    this.permits = new Semaphore(settings.callsMax());
  }

  /// The time limits of a call.
  ///
  /// @param timeout the total for all attempts
  /// @param margin how long to wait for a response after the timeout
  record Time(Duration timeout, Duration margin) {}

  /// Executes a call. For each retry, `repeat` rebuilds the request with the remaining time.
  ///
  /// @throws QueratorException if the call fails
  <Q extends Message, A extends Message> A call(
      Call<Q, A> call, Time time, Q request, BiFunction<Q, Duration, Q> repeat) {
    boolean repeatable = isRepeatable(call, request);
    Deadline deadline = Deadline.after(clock, time.timeout());
    AtomicReference<@Nullable Answer> lastBusy = new AtomicReference<>();
    return repeating(
        deadline,
        repeatable,
        request instanceof QueueProduceRequest produce
            ? keys.sending(produce.getIdempotencyKey())
            : Owners.partitionOf(request),
        (route, first) -> {
          Duration remaining = deadline.remaining();
          // On a busy machine, the back-off may have overrun and left too little time.
          Duration asked = remaining.compareTo(ATTEMPT_MIN) < 0 ? ATTEMPT_MIN : remaining;
          Q sent = first ? request : repeat.apply(request, asked);
          Attempt<A> attempt = send(route, call, sent, remaining.plus(time.margin()));
          if (attempt instanceof Failure<A> failure && mayWaitForOutbox(request)) {
            // A node takes seconds to report a held outbox, so the last attempt usually times out.
            Answer busy = lastBusy.getAndSet(failure.kind() == Kind.BUSY ? failure.answer() : null);
            if (busy != null && failure.cause() instanceof TimeoutException) {
              return new Failure<>(Kind.FINAL, busy, failure.outcome(), failure.cause());
            }
          }
          return attempt;
        });
  }

  private static boolean mayWaitForOutbox(Message request) {
    var type = request.getDescriptorForType();
    return type.findFieldByName("afterOutbox") != null
        && request.hasField(type.findFieldByName("alias"));
  }

  private <Q extends Message, A extends Message> Attempt<A> send(
      Route route, Call<Q, A> call, Q request, Duration timeout) {
    if (local == null) {
      return transport.send(route, call, request, timeout);
    }
    try {
      return new Success<>(local.call(call, request, timeout), Placement.UNKNOWN);
    } catch (LocalCalls.RefusedException e) {
      return HttpTransport.refused(e.reply().getCode(), e.reply());
    }
  }

  /// Sends a GET request, which is always safe to retry.
  ///
  /// @param answer the default instance of the response message
  /// @throws QueratorException if the request fails
  <A extends Message> A page(String path, A answer) {
    Deadline deadline = Deadline.after(clock, settings.callTimeout());
    return repeating(
        deadline,
        true,
        null,
        (route, first) -> transport.page(route.endpoint().at(path), answer, deadline.remaining()));
  }

  /// Fetches the health report of one node, without retries.
  String health() {
    Deadline deadline = Deadline.after(clock, settings.callTimeout());
    acquirePermit(deadline);
    try {
      URI uri = endpoints.next().at("/health");
      return switch (transport.health(uri, deadline.remaining())) {
        case Success<String> success -> success.answer();
        case Failure<String> failure ->
            throw new QueratorException(failure.answer(), Outcome.NOT_EXECUTED, failure.cause());
      };
    } finally {
      permits.release();
    }
  }

  private static boolean isRepeatable(Call<?, ?> call, Message request) {
    return switch (call.repetition()) {
      case HARMLESS -> true;
      case HARMFUL -> false;
      case HARMLESS_WITH_KEY ->
          request instanceof QueueProduceRequest produce && !produce.getIdempotencyKey().isEmpty();
    };
  }

  /// @param partition the partition whose owner gets the first attempt, or null
  private <A extends Message> A repeating(
      Deadline deadline,
      boolean repeatable,
      @Nullable Partition partition,
      BiFunction<Route, Boolean, Attempt<A>> attempt) {
    acquirePermit(deadline);
    try {
      Outcome outcome = Outcome.NOT_EXECUTED;
      BitSet untrusted = new BitSet();
      BitSet tried = new BitSet();
      boolean reached = false;
      for (int attempts = 1; ; attempts++) {
        Route route =
            attempts == 1 ? owners.route(partition) : new Route(endpoints.next(untrusted), "");
        Endpoint endpoint = route.endpoint();
        Deadline patience = Deadline.after(clock, SILENT_AFTER);
        Attempt<A> result = attempt.apply(route, attempts == 1);
        if (!(result instanceof Failure<A> failure)) {
          Success<A> success = (Success<A>) result;
          endpoints.answered(endpoint);
          owners.answered(partition, route, success.answer(), success.placement());
          if (partition != null && !success.nextKey().isEmpty()) {
            keys.offered(partition.queue(), success.nextKey());
          }
          return success.answer();
        }
        if (failure.kind() != Kind.FINAL || failure.outcome() == Outcome.UNKNOWN) {
          owners.failed(partition, route);
        }
        outcome = failure.outcome() == Outcome.UNKNOWN ? Outcome.UNKNOWN : outcome;
        untrusted.set(endpoint.index(), failure.kind() == Kind.UNTRUSTED);
        tried.set(endpoint.index());
        // the deadline may end the last attempt before its connection is refused
        reached |=
            failure.answer().code() != QueratorException.NO_ANSWER
                || (failure.kind() != Kind.UNREACHABLE && failure.outcome() == Outcome.UNKNOWN);
        if (isOfEndpoint(failure.kind())) {
          endpoints.unreachable(endpoint);
        } else if (failure.cause() instanceof TimeoutException
            && patience.remaining().isNegative()) {
          endpoints.silent(endpoint);
        }
        if (untrusted.cardinality() == endpoints.count()
            || !mayRepeat(failure, repeatable)
            || !pause(failure.kind(), attempts, deadline)) {
          boolean noNode = !reached && tried.cardinality() == endpoints.count();
          throw new QueratorException(failure.answer(), outcome, failure.cause(), noNode);
        }
      }
    } finally {
      permits.release();
    }
  }

  private static boolean isOfEndpoint(Kind kind) {
    return kind == Kind.UNREACHABLE || kind == Kind.UNTRUSTED;
  }

  private static boolean mayRepeat(Failure<?> failure, boolean repeatable) {
    return failure.kind() != Kind.FINAL
        && (repeatable || failure.outcome() == Outcome.NOT_EXECUTED);
  }

  private void acquirePermit(Deadline deadline) {
    String problem;
    try {
      if (permits.tryAcquire(deadline.remaining().toNanos(), TimeUnit.NANOSECONDS)) {
        if (!closing.get()) {
          return;
        }
        permits.release();
        problem = "call not begun; the client is closed";
      } else {
        problem = "call not begun; " + settings.callsMax() + " others are under way";
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      problem = "call not begun; its thread was interrupted";
    }
    throw new QueratorException(Answer.none(problem), Outcome.NOT_EXECUTED, null);
  }

  /// Waits before the next attempt.
  ///
  /// @return false if time has run out, the client is closed or the thread is interrupted
  private boolean pause(Kind kind, int failedAttempts, Deadline deadline) {
    boolean otherNode = isOfEndpoint(kind) && failedAttempts < endpoints.count();
    Duration wait =
        otherNode
            ? Duration.ZERO
            : settings.backoff().after(failedAttempts, ThreadLocalRandom.current());
    if (deadline.remaining().minus(wait).compareTo(ATTEMPT_MIN) < 0) {
      return false;
    }
    try {
      return !closed.await(wait.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  String newIdempotencyKey(String queue) {
    return keys.take(queue);
  }

  boolean isClosed() {
    return closing.get();
  }

  /// Cancels long polls, gives other calls time to finish, and rejects new calls. Idempotent.
  @Override
  public void close() {
    if (!closing.compareAndSet(false, true)) {
      return;
    }
    closed.countDown();
    transport.endPolls();
    try {
      // All permits are available only when no call is in flight.
      permits.tryAcquire(
          settings.callsMax(), settings.closeTimeout().toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      transport.close();
      permits.release();
    }
  }
}
