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
import java.util.BitSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Repeats a call until it succeeds, must not be repeated, or its time is over. Thread-safe.
final class Dispatcher implements AutoCloseable {
  /// With less time left, another attempt is of no use: nodes refuse timeouts of 10 ms.
  private static final Duration ATTEMPT_MIN =
      // not multipliedBy: setting up its BigDecimal takes a tenth of a short program's time
      Duration.ofNanos(2 * Limits.REQUEST_TIMEOUT_MIN_EXCLUSIVE.toNanos());

  /// An attempt that had less time says nothing about its node.
  private static final Duration SILENT_AFTER = Duration.ofMillis(500);

  private final ClientSettings settings;
  private final LongSupplier clock;
  private final Endpoints endpoints;
  private final Owners owners;
  private final HttpTransport transport;
  private final @Nullable LocalCalls local;

  /// One permit for each call under way.
  private final Semaphore permits;

  private final AtomicBoolean closing = new AtomicBoolean();

  /// Open until the client is closed; ends the waits between attempts.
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
    this.transport = new HttpTransport(settings);
    this.permits = new Semaphore(settings.callsMax());
  }

  /// The time of a call.
  ///
  /// @param timeout for all attempts
  /// @param margin how much longer the answer of an attempt may take to arrive
  record Time(Duration timeout, Duration margin) {}

  /// Executes a call whose request is made anew for each repeat, from the time that remains.
  ///
  /// @throws QueratorException if it fails
  <Q extends Message, A extends Message> A call(
      Call<Q, A> call, Time time, Q request, BiFunction<Q, Duration, Q> repeat) {
    boolean repeatable = isRepeatable(call, request);
    Deadline deadline = Deadline.after(clock, time.timeout());
    return repeating(
        deadline,
        repeatable,
        Owners.partitionOf(request),
        (route, first) -> {
          Duration remaining = deadline.remaining();
          // on a busy machine the pause before may have taken longer than it should
          Duration asked = remaining.compareTo(ATTEMPT_MIN) < 0 ? ATTEMPT_MIN : remaining;
          Q sent = first ? request : repeat.apply(request, asked);
          return send(route, call, sent, remaining.plus(time.margin()));
        });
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

  /// Gets a page, which does no harm when repeated.
  ///
  /// @param answer the default instance of what it is read as
  /// @throws QueratorException if it fails
  <A extends Message> A page(String path, A answer) {
    Deadline deadline = Deadline.after(clock, settings.callTimeout());
    return repeating(
        deadline,
        true,
        null,
        (route, first) -> transport.page(route.endpoint().at(path), answer, deadline.remaining()));
  }

  /// Asks one node, once.
  String health() {
    Deadline deadline = Deadline.after(clock, settings.callTimeout());
    acquirePermit(deadline);
    try {
      URI uri = endpoints.next().at("/health");
      Attempt<String> attempt = transport.health(uri, deadline.remaining());
      if (attempt instanceof Failure<String> failure) {
        throw new QueratorException(failure.answer(), Outcome.NOT_EXECUTED, failure.cause());
      }
      return ((Success<String>) attempt).answer();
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
  /// @return false if there must not be one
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

  boolean isClosed() {
    return closing.get();
  }

  /// Ends long polls at once, gives other calls time to finish, and refuses new ones. Of no effect
  /// when repeated.
  @Override
  public void close() {
    if (!closing.compareAndSet(false, true)) {
      return;
    }
    closed.countDown();
    transport.endPolls();
    try {
      // All permits: no call is under way.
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
