package io.querator.client.work;

import static java.util.Objects.requireNonNull;

import io.opentelemetry.api.OpenTelemetry;
import io.querator.client.Limits;
import io.querator.client.QueratorClient;
import io.querator.client.http.Threads;
import io.querator.client.work.Handlers.Route;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Leases the items of one or more queues and has handlers work on them.
///
/// ```java
/// Worker.builder(client, "email-queue")
///     .handle(Mail.class, item -> send(item.payload()))
///     .build()
///     .run();
/// ```
///
/// It holds no more items than it has free slots, extends their leases for as long as their
/// handlers run, and tells the node of many results by one call. While no node answers, it keeps
/// trying. [Handler] says what becomes of an item.
///
/// Thread-safe. A worker runs once. Close it before its client, which it leaves open.
public final class Worker implements AutoCloseable {
  private final WorkerSettings settings;
  private final WorkLoop loop;
  private final @Nullable ThreadFactory threads;
  private final AtomicBoolean started = new AtomicBoolean();
  private final CompletableFuture<Summary> ended = new CompletableFuture<>();

  private Worker(Queues queues, WorkerSettings settings, @Nullable ThreadFactory threads) {
    this.threads = threads;
    this.settings = settings;
    this.loop = new WorkLoop(queues, settings, new Mailbox(threads));
  }

  public static Builder builder(QueratorClient client, String queue) {
    return builder(client, List.of(requireNonNull(queue, "queue")));
  }

  /// Begins a worker for 1 to 100 queues that share its [concurrency][Builder#concurrency]. Any
  /// queue can use every slot while the others are empty, and busy queues take turns.
  /// [Item#queue()] says where an item came from.
  public static Builder builder(QueratorClient client, List<String> queues) {
    return new Builder(client, queues);
  }

  /// Works until it is stopped: for a program that is nothing but workers.
  ///
  /// Meanwhile SIGTERM and SIGINT do not end the JVM: the first is a [#stop()], and another one at
  /// least a second later is a [#stopNow()]. A signal handler that the application has installed is
  /// still called. Where a framework has the signals, use [#start()] and [#close()].
  ///
  /// @throws io.querator.client.QueratorException as [#await()]
  public Summary run() {
    Signals signals = Signals.stopping(this);
    try (signals) {
      begin();
      return await();
    }
  }

  /// Begins to work in the background, which keeps the JVM alive. If it has to give up, it logs
  /// why.
  ///
  /// @throws IllegalStateException if it has been started or closed before
  public Worker start() {
    begin();
    ended.exceptionally(failure -> {
      Log.ended(settings.name(), failure);
      return summary();
    });
    return this;
  }

  private void begin() {
    if (!started.compareAndSet(false, true)) {
      throw new IllegalStateException("a worker runs once; build another");
    }
    if (threads != null) {
      threads.newThread(this::runLoop).start();
      return;
    }
    Thread thread = Threads.daemon("querator-worker-" + settings.name(), this::runLoop);
    thread.setDaemon(false);
    thread.start();
  }

  private void runLoop() {
    try {
      loop.run();
      ended.complete(summary());
    } catch (Throwable e) {
      ended.completeExceptionally(e);
    }
  }

  /// Waits until the worker has stopped. An interrupt stops it, and is kept for the caller.
  ///
  /// @throws io.querator.client.QueratorException if it has stopped because of a refusal that
  ///   asking again does not mend, such as that of its API key
  public Summary await() {
    if (!started.get()) {
      throw new IllegalStateException("the worker does not run; call start() first");
    }
    boolean interrupted = false;
    try {
      while (true) {
        try {
          return ended.get();
        } catch (InterruptedException e) {
          interrupted = true;
          stop();
        }
      }
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause
          ? cause
          : new IllegalStateException("the worker has failed", e.getCause());
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /// Begins to stop, and returns at once. No more items are leased. Running handlers have the
  /// [grace][Builder#grace], in which their leases are still extended; then they are cancelled and
  /// their items released, which counts no attempt.
  public void stop() {
    loop.stop(settings.patience().grace());
  }

  /// As [#stop()] without any grace, also if that has begun.
  public void stopNow() {
    loop.stop(Duration.ZERO);
  }

  /// Whether it has been started and has not ended, as a health check wants to know.
  public boolean isRunning() {
    return started.get() && !ended.isDone();
  }

  /// What it has done so far.
  public Summary summary() {
    return loop.summary();
  }

  /// Stops and waits for the end. A handler calls [#stop()] instead: it would wait for itself.
  @Override
  public void close() {
    if (started.compareAndSet(false, true)) {
      ended.complete(Summary.NONE);
    }
    stop();
    // A failure has been thrown by run(), or logged after start().
    ended.exceptionally(failure -> summary()).join();
  }

  Handlers handlers() {
    return settings.handlers();
  }

  /// Collects what a [Worker] does; all but a handler is optional. Each method throws
  /// [IllegalArgumentException] for a value out of its range.
  public static final class Builder {
    private static final int CONCURRENCY_MAX = 10_000;
    private static final int QUEUES_MAX = 100;
    private static final Duration TIME_MAX = Duration.ofDays(365);

    private final QueratorClient client;
    private final List<String> queues;
    private final Map<Route, Handler<byte[]>> byRoute = new HashMap<>();
    private final List<Middleware> middleware = new ArrayList<>();
    private int concurrency = 10;
    private int prefetch;
    private Duration grace = Duration.ofSeconds(25);
    private Duration cancelTimeout = Duration.ofSeconds(2);
    private Duration pollTimeout = Duration.ofSeconds(30);
    private @Nullable Duration maxRuntime;
    private String clientId =
        System.getenv().getOrDefault("HOSTNAME", "java") + "-" + ProcessHandle.current().pid();
    private long maxItems = Long.MAX_VALUE;
    private boolean stopWhenEmpty;
    private boolean failWithoutQueue;
    private boolean linkTraces;
    private boolean stackTraces = true;
    private @Nullable OpenTelemetry openTelemetry;
    private @Nullable ThreadFactory threads;
    private @Nullable BiConsumer<Item<byte[]>, Ending> onSettled;
    private Runnable onStopping = () -> {};

    private Builder(QueratorClient client, List<String> queues) {
      this.client = requireNonNull(client, "client");
      this.queues = List.copyOf(queues);
      Ranges.check("the number of queues", queues.size(), 1, QUEUES_MAX);
      if (Set.copyOf(queues).size() < queues.size()) {
        throw new IllegalArgumentException("a queue is named twice in " + queues);
      }
    }

    /// Sets the handler for every kind that has no handler of its own. Payloads are read as JSON;
    /// `String` and `Object` also accept plain text.
    public <T> Builder handle(Class<T> type, Handler<T> handler) {
      return route(new Route(null, null), Payloads.of(type), handler);
    }

    /// Sets the handler for every kind that has no handler of its own. Without one, such items are
    /// retried.
    public <T> Builder handle(Codec<T> codec, Handler<T> handler) {
      return route(new Route(null, null), decoder(codec), handler);
    }

    /// Sets the handler for one kind, with payloads read as by [#handle(Class, Handler)].
    public <T> Builder handle(String kind, Class<T> type, Handler<T> handler) {
      return route(new Route(null, requireNonNull(kind, "kind")), Payloads.of(type), handler);
    }

    /// Sets the handler for one kind.
    public <T> Builder handle(String kind, Codec<T> codec, Handler<T> handler) {
      return route(new Route(null, requireNonNull(kind, "kind")), decoder(codec), handler);
    }

    /// Sets the handler for the items of one queue whose kind has no handler of its own.
    public <T> Builder handleQueue(String queue, Class<T> type, Handler<T> handler) {
      return route(new Route(own(queue), null), Payloads.of(type), handler);
    }

    /// Like [#handleQueue(String, Class, Handler)], with any parser.
    public <T> Builder handleQueue(String queue, Codec<T> codec, Handler<T> handler) {
      return route(new Route(own(queue), null), decoder(codec), handler);
    }

    /// Sets the handler for one kind in one queue. It takes precedence over all other handlers.
    public <T> Builder handleQueue(String queue, String kind, Class<T> type, Handler<T> handler) {
      return route(new Route(own(queue), requireNonNull(kind, "kind")), Payloads.of(type), handler);
    }

    /// Like [#handleQueue(String, String, Class, Handler)], with any parser.
    public <T> Builder handleQueue(String queue, String kind, Codec<T> codec, Handler<T> handler) {
      return route(new Route(own(queue), requireNonNull(kind, "kind")), decoder(codec), handler);
    }

    private String own(String queue) {
      if (!queues.contains(queue)) {
        throw new IllegalArgumentException(
            "the worker has no queue '" + queue + "'; its queues are " + queues);
      }
      return queue;
    }

    private static <T> Payloads.Decoder<T> decoder(Codec<T> codec) {
      requireNonNull(codec, "codec");
      return item -> codec.decode(item.payload());
    }

    private <T> Builder route(Route route, Payloads.Decoder<T> decoder, Handler<T> handler) {
      if (byRoute.putIfAbsent(route, Handlers.decoding(decoder, handler)) != null) {
        throw new IllegalArgumentException("two handlers for " + route + "; only one is allowed");
      }
      return this;
    }

    /// Adds middleware, inside that which was added before.
    public Builder use(Middleware value) {
      middleware.add(value);
      return this;
    }

    /// How many handlers run at once, each on a platform thread: 1 to 10,000; 10, if not set.
    public Builder concurrency(int value) {
      concurrency = Ranges.check("concurrency", value, 1, CONCURRENCY_MAX);
      return this;
    }

    /// How many further items it may hold while it completes over 100 a second, so that handlers do
    /// not wait for calls: 0 to 1,000; 0, if not set. Those that no handler has got within a second
    /// are released, without a word to [#onSettled]. If the process is killed, each of them has
    /// used an attempt. It holds none for a minute after an item with a tenant or a group. Leave it
    /// at 0 for a queue with a `rate` or `max_leased`.
    public Builder prefetch(int value) {
      prefetch = Ranges.check("prefetch", value, 0, Limits.LEASE_ITEMS_MAX);
      return this;
    }

    /// How long handlers may go on after a stop; 25 seconds, if not set.
    public Builder grace(Duration value) {
      grace = Ranges.check("grace", value, Duration.ZERO, TIME_MAX);
      return this;
    }

    /// How long a handler may run before it is cancelled. If not set, for ever, with a warning
    /// after an hour.
    public Builder maxRuntime(Duration value) {
      maxRuntime = Ranges.check("maxRuntime", value, Duration.ofMillis(1), TIME_MAX);
      return this;
    }

    /// Whether the error of a failed item includes the stack trace; true, if not set.
    public Builder stackTraces(boolean value) {
      stackTraces = value;
      return this;
    }

    /// How long a cancelled handler has to end before its item is given back regardless; 2 seconds,
    /// if not set. It keeps its slot until it does end.
    public Builder cancelTimeout(Duration value) {
      cancelTimeout = Ranges.check("cancelTimeout", value, Duration.ZERO, TIME_MAX);
      return this;
    }

    /// How long a lease call waits for items: 0.5 seconds to 15 minutes; 30 seconds, if not set.
    /// Calls get shorter by themselves where a proxy cuts them.
    public Builder pollTimeout(Duration value) {
      pollTimeout = Ranges.check("pollTimeout", value, Polls.SHORT, Limits.REQUEST_TIMEOUT_MAX);
      return this;
    }

    /// The name that the dashboard shows, to which a random part is added; `$HOSTNAME` and the id
    /// of the process, if not set.
    public Builder clientId(String value) {
      clientId = requireNonNull(value, "clientId");
      return this;
    }

    /// Leases no more than so many items in all, and stops when they have ended. Those that are
    /// dropped behind a failed one of their group do not count.
    public Builder maxItems(long value) {
      maxItems = Ranges.check("maxItems", value, 1L, Long.MAX_VALUE);
      return this;
    }

    /// Stops when it has nothing in hand and nothing comes for half a second. Items that are
    /// scheduled, or leased by others, are not waited for. Those behind a limit or in a group are,
    /// if the key has the permission `queue.stats`. Implies [#failWithoutQueue()].
    public Builder stopWhenEmpty() {
      stopWhenEmpty = true;
      return failWithoutQueue();
    }

    /// Fails if the queue does not exist, instead of waiting for it.
    public Builder failWithoutQueue() {
      failWithoutQueue = true;
      return this;
    }

    /// Is told what has become of each item, when the node has answered; by several threads at
    /// once. Without such a listener, rejected items are logged.
    public Builder onSettled(BiConsumer<Item<byte[]>, Ending> value) {
      onSettled = value;
      return this;
    }

    /// Is told once that [Worker#stop()], [Worker#stopNow()] or a signal has begun a stop.
    public Builder onStopping(Runnable value) {
      onStopping = value;
      return this;
    }

    /// Where spans and metrics go; if not set, to the global instance that there is at [#build()].
    public Builder openTelemetry(OpenTelemetry value) {
      openTelemetry = value;
      return this;
    }

    /// Creates all threads of the worker, instead of platform threads. Virtual threads suit
    /// handlers that mostly wait. Handlers that compute on them can delay the extension of leases.
    public Builder threads(ThreadFactory value) {
      threads = requireNonNull(value, "threads");
      return this;
    }

    /// Begins a new trace for each item, linked to its producer's, instead of continuing that.
    public Builder linkTraces() {
      linkTraces = true;
      return this;
    }

    /// Makes no call yet.
    ///
    /// @throws IllegalStateException if there is no handler
    public Worker build() {
      OpenTelemetry chosen = openTelemetry == null ? Telemetry.global() : openTelemetry;
      List<QueueCalls> calls = new ArrayList<>();
      for (String queue : queues) {
        Telemetry telemetry = new Telemetry(chosen, client.settings(), queue, linkTraces);
        calls.add(new QueueCalls(client, telemetry, queue));
      }
      return new Worker(
          new Queues(calls),
          new WorkerSettings(
              String.join(",", queues),
              new Handlers(byRoute, middleware),
              concurrency,
              new WorkerSettings.Polling(
                  clientId, pollTimeout, maxItems, prefetch, stopWhenEmpty, failWithoutQueue),
              new WorkerSettings.Patience(grace, maxRuntime, cancelTimeout),
              stackTraces,
              onSettled,
              onStopping),
          threads);
    }
  }
}
