package io.querator.client.work;

import static java.util.Objects.requireNonNull;

import io.opentelemetry.api.OpenTelemetry;
import io.querator.client.Limits;
import io.querator.client.QueratorClient;
import io.querator.client.http.Threads;
import io.querator.client.internal.base.DroppedWork;
import io.querator.client.internal.base.Log;
import io.querator.client.internal.base.Ranges;
import io.querator.client.internal.base.TaskRules;
import io.querator.client.internal.base.Telemetry;
import io.querator.client.internal.steps.QueueTimes;
import io.querator.client.internal.steps.SpringTransactions;
import io.querator.client.internal.steps.StepBatcher;
import io.querator.client.internal.steps.Unreadable;
import io.querator.client.internal.tasks.PendingDeclarations;
import io.querator.client.internal.transport.QueueCalls;
import io.querator.client.internal.transport.Queues;
import io.querator.client.internal.values.Payloads;
import io.querator.client.internal.worker.AttemptLimit;
import io.querator.client.internal.worker.BatchRoute;
import io.querator.client.internal.worker.Handlers;
import io.querator.client.internal.worker.Handlers.Route;
import io.querator.client.internal.worker.HealthProbes;
import io.querator.client.internal.worker.Mailbox;
import io.querator.client.internal.worker.Polls;
import io.querator.client.internal.worker.Signals;
import io.querator.client.internal.worker.Tally;
import io.querator.client.internal.worker.WorkLoop;
import io.querator.client.internal.worker.WorkerSettings;
import io.querator.client.message.QueueInfo;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Leases the items of one or more queues and runs handlers on them.
///
/// ```java
/// Worker.builder(client, "email-queue")
///     .handle(Mail.class, item -> send(item.payload()))
///     .build()
///     .run();
/// ```
///
/// It leases only as many items as it has free slots, extends their leases while handlers run, and
/// reports outcomes in batches. It keeps retrying while no node responds. See [Handler] for the
/// possible outcomes of an item, and [Builder#batches(int, Duration)] for a worker whose handlers
/// take many items at once.
///
/// Thread-safe. A worker runs once. Close it before its client, which it leaves open.
public final class Worker implements AutoCloseable {
  private final WorkerSettings settings;
  private final WorkLoop loop;
  private final PendingDeclarations declarations;
  private final List<String> queueNames;
  private final @Nullable ThreadFactory threads;
  private final @Nullable HealthProbes probes;
  private final AtomicBoolean started = new AtomicBoolean();
  private final CompletableFuture<Summary> ended = new CompletableFuture<>();

  private Worker(
      Queues queues,
      WorkerSettings settings,
      @Nullable ThreadFactory threads,
      @Nullable InetSocketAddress health,
      PendingDeclarations declarations) {
    this.declarations = declarations;
    this.threads = threads;
    this.settings = settings;
    this.queueNames = queues.all().stream().map(QueueCalls::queue).toList();
    this.loop = new WorkLoop(queues, settings, new Mailbox(threads));
    this.probes = health == null ? null : new HealthProbes(health, loop::health);
  }

  public static Builder builder(QueratorClient client, String queue) {
    return builder(client, List.of(requireNonNull(queue, "queue")));
  }

  /// Begins a worker for 1 to 100 queues that share its [concurrency][Builder#concurrency]. Any
  /// queue can use every slot while the others are empty, and busy queues take turns. An item that
  /// arrives while all slots are taken is released after two seconds, for other workers.
  /// [Item#queue()] says where an item came from.
  public static Builder builder(QueratorClient client, List<String> queues) {
    return new Builder(client, queues);
  }

  /// Runs the worker and blocks until it stops. Use this in a program that only runs workers.
  ///
  /// While it runs, SIGTERM and SIGINT do not end the JVM. The first signal calls [#stop()], and
  /// another at least a second later calls [#stopNow()]. The application's own signal handler is
  /// still called. If a framework handles signals, use [#start()] and [#close()] instead.
  ///
  /// @throws io.querator.client.QueratorException as [#await()]
  public Summary run() {
    Signals signals = Signals.stopping(this);
    try (signals) {
      begin();
      return await();
    }
  }

  /// Starts the worker in the background, which keeps the JVM alive. A fatal error is logged.
  ///
  /// @throws IllegalStateException if the worker has already been started or closed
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
    if (threads == null) {
      keepJvmAlive(this::runLoop);
      return;
    }
    Thread thread = threads.newThread(this::runLoop);
    thread.start();
    // A virtual thread is always a daemon.
    if (thread.isVirtual()) {
      keepJvmAlive(() -> {
        try {
          thread.join();
        } catch (InterruptedException e) {
          stop();
        }
      });
    }
  }

  private void keepJvmAlive(Runnable during) {
    Thread thread = Threads.daemon("querator-worker-" + settings.name(), during);
    thread.setDaemon(false);
    thread.start();
  }

  private void runLoop() {
    try {
      try (probes) {
        declarations.runUntilCancelled();
        loop.run();
      }
      ended.complete(summary());
    } catch (Throwable e) {
      ended.completeExceptionally(e);
    }
  }

  /// Waits until the worker has stopped. An interrupt stops the worker, and the flag stays set.
  ///
  /// @throws io.querator.client.QueratorException if the worker has stopped because of a permanent
  ///   error, such as an invalid API key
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

  /// Starts a graceful stop, and returns immediately. No more items are leased. Running handlers
  /// get the [grace period][Builder#grace], during which their leases are still extended. They are
  /// then cancelled, and their items are released without counting the attempt.
  public void stop() {
    loop.stop(settings.patience().grace());
    declarations.cancel();
  }

  /// Like [#stop()], but without a grace period. It also ends a grace period that has begun.
  public void stopNow() {
    loop.stop(Duration.ZERO);
    declarations.cancel();
  }

  /// Whether the worker has started and has not stopped yet.
  public boolean isRunning() {
    return started.get() && !ended.isDone();
  }

  /// Returns what the readiness probe reports.
  public WorkerHealth health() {
    return ended.isDone() ? WorkerHealth.STOPPING : loop.health();
  }

  /// Waits for the declarations that a started worker makes [in the
  /// background][io.querator.client.task.TaskWorkerBuilder#declareInBackground()].
  ///
  /// @return false if the worker is still waiting for a node, or was stopped first
  /// @throws RuntimeException the refusal that has stopped the worker
  public boolean awaitDeclarations(Duration timeout) throws InterruptedException {
    return declarations.await(timeout);
  }

  /// Returns the port of the [health probes][Builder#health(int)], if the worker has them.
  public OptionalInt healthPort() {
    return probes == null ? OptionalInt.empty() : OptionalInt.of(probes.port());
  }

  /// Returns the counts of the outcomes so far.
  public Summary summary() {
    return loop.summary();
  }

  /// Stops the worker and waits for it. A handler must use [#stop()], or it would wait for itself.
  @Override
  public void close() {
    if (started.compareAndSet(false, true)) {
      if (probes != null) {
        probes.close();
      }
      ended.complete(Tally.NONE);
    }
    stop();
    // A failure has been thrown by run(), or logged after start().
    ended.exceptionally(failure -> summary()).join();
  }

  List<String> queueNames() {
    return queueNames;
  }

  PendingDeclarations declarations() {
    return declarations;
  }

  WorkerSettings settings() {
    return settings;
  }

  /// Configures a [Worker]. Only a handler is required. Each method throws
  /// [IllegalArgumentException] for a value that is out of range.
  public static final class Builder {
    private static final int CONCURRENCY_MAX = 10_000;
    private static final int QUEUES_MAX = 100;
    private static final Duration TIME_MAX = Duration.ofDays(365);
    private static final Duration BATCH_WAIT_MAX = Duration.ofMinutes(5);

    /// By queue, the settings that its tasks have declared.
    final Map<String, QueueInfo> declared = new HashMap<>();

    TaskRules rules = TaskRules.NONE;

    /// What the worker has to declare before its first lease.
    @Nullable Runnable declarations;

    /// How long leased items wait for a slot. Only tests change it.
    Duration slotWait = Duration.ofSeconds(2);

    private static final int PREFETCH_PER_HANDLER = 32;

    private final QueratorClient client;
    private final List<String> queues;
    private final Map<Route, Handler<byte[]>> byRoute = new HashMap<>();
    private final Map<Route, BatchRoute<?>> batchesByRoute = new HashMap<>();
    private final Map<List<Object>, BatchRoute<?>> batchRoutes = new HashMap<>();
    private final List<Middleware> middleware = new ArrayList<>();
    private WorkerSettings.Batching batching = WorkerSettings.Batching.NONE;
    private int concurrency = 10;
    private @Nullable Integer prefetch;
    private int handlersAttempts = AttemptLimit.NONE;
    private Duration grace = Duration.ofSeconds(25);
    private Duration cancelTimeout = Duration.ofSeconds(2);
    private Duration pollTimeout = Duration.ofSeconds(30);
    private @Nullable Duration maxRuntime;
    private Duration unknownKindDelay = Unreadable.DELAY;
    private String clientId =
        System.getenv().getOrDefault("HOSTNAME", "java") + "-" + ProcessHandle.current().pid();
    private long maxItems = Long.MAX_VALUE;
    private boolean stopWhenEmpty;
    private boolean failWithoutQueue;
    private boolean linkTraces;
    private BooleanSupplier inTransaction = SpringTransactions.IS_ACTIVE;
    private boolean stackTraces = true;
    private boolean logLastFailures = true;
    private @Nullable OpenTelemetry openTelemetry;
    private @Nullable ThreadFactory threads;
    private @Nullable BiConsumer<Item<byte[]>, Ending> onSettled;
    private @Nullable InetSocketAddress health;
    private Runnable onStopping = () -> {};
    private Consumer<String> afterMissingQueue = queue -> {};

    private Builder(QueratorClient client, List<String> queues) {
      this.client = requireNonNull(client, "client");
      this.queues = List.copyOf(queues);
      Ranges.check("the number of queues", queues.size(), 1, QUEUES_MAX);
      if (Set.copyOf(queues).size() < queues.size()) {
        throw new IllegalArgumentException("a queue is named twice in " + queues);
      }
    }

    /// Sets the handler for every kind that has no handler of its own. Payloads are read as JSON;
    /// `String` and `Object` also accept plain text. An item with a field that `type` lacks is
    /// given back, unless `type` has `@JsonIgnoreProperties(ignoreUnknown = true)`.
    public <T> Builder handle(Class<T> type, Handler<T> handler) {
      return route(new Route(null, null), Payloads.of(type), handler);
    }

    /// Sets the handler for every kind that has no handler of its own. Without one, such items are
    /// [given back][#giveBackUnknownKinds].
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

    /// Like [#handleQueue(String, String, Class, Handler)], for a payload that holds the arguments
    /// of a task, and is read with the mapper of the tasks.
    public <T extends Record> Builder handleTask(
        String queue, String kind, Class<T> type, Handler<T> handler) {
      return routeTask(queue, kind, type, handler);
    }

    <T> Builder routeTask(String queue, String kind, Class<T> type, Handler<T> handler) {
      return route(
          new Route(own(queue), requireNonNull(kind, "kind")), Payloads.arguments(type), handler);
    }

    /// Handles the jobs of `kind` that a queue adds for a failure handler. This does not register
    /// the handler with the queue, as a worker of tasks does.
    ///
    /// @param type the arguments of the jobs that fail
    public <T extends Record> Builder handleFailures(
        String queue, String kind, Class<T> type, Failed.Handler<T> handler) {
      return routeFailures(queue, kind, type, handler);
    }

    <T> Builder routeFailures(String queue, String kind, Class<T> type, Failed.Handler<T> handler) {
      DroppedWork.refuse(requireNonNull(handler, "handler"));
      return route(
          new Route(own(queue), requireNonNull(kind, "kind")),
          Item::payload,
          item -> handler.handle(new Failed<>(item, type), item));
    }

    /// Like [#batches(int, Duration)], where a batch has the items that are available at once.
    public Builder batches(int size) {
      return batches(size, Duration.ZERO);
    }

    /// Makes this a batch worker, all of whose handlers are [BatchHandler]s. Each batch has items
    /// of one queue and one handler, and takes one slot of the [concurrency][#concurrency].
    ///
    /// ```java
    /// Worker.builder(client, "clicks")
    ///     .batches(500, Duration.ofSeconds(2))
    ///     .handleBatch(Click.class, clicks -> database.insert(clicks))
    ///     .build()
    ///     .run();
    /// ```
    ///
    /// @param size a batch starts when it has this many items, from 1 to 1,000, or 16 MiB
    /// @param wait a batch also starts this long after its first item has arrived, up to 5 minutes
    public Builder batches(int size, Duration wait) {
      if (size < 1 || size > Limits.LEASE_ITEMS_MAX) {
        throw new IllegalArgumentException("batchSize must be from 1 to 1000, not " + size);
      }
      if (wait.isNegative() || wait.compareTo(BATCH_WAIT_MAX) > 0) {
        throw new IllegalArgumentException("batchWait must be from 0 to 5 minutes, not " + wait);
      }
      batching = new WorkerSettings.Batching(size, wait);
      return this;
    }

    /// Like [#handle(Class, Handler)], in a [batch worker][#batches(int, Duration)].
    public <T> Builder handleBatch(Class<T> type, BatchHandler<T> handler) {
      return routeBatch(new Route(null, null), type, Payloads.of(type), handler);
    }

    /// Like [#handle(Codec, Handler)], in a batch worker.
    public <T> Builder handleBatch(Codec<T> codec, BatchHandler<T> handler) {
      return routeBatch(new Route(null, null), codec, decoder(codec), handler);
    }

    /// Like [#handle(String, Class, Handler)], in a batch worker.
    public <T> Builder handleBatch(String kind, Class<T> type, BatchHandler<T> handler) {
      return routeBatch(
          new Route(null, requireNonNull(kind, "kind")), type, Payloads.of(type), handler);
    }

    /// Like [#handle(String, Codec, Handler)], in a batch worker.
    public <T> Builder handleBatch(String kind, Codec<T> codec, BatchHandler<T> handler) {
      return routeBatch(
          new Route(null, requireNonNull(kind, "kind")), codec, decoder(codec), handler);
    }

    /// Like [#handleQueue(String, Class, Handler)], in a batch worker.
    public <T> Builder handleQueueBatch(String queue, Class<T> type, BatchHandler<T> handler) {
      return routeBatch(new Route(own(queue), null), type, Payloads.of(type), handler);
    }

    /// Like [#handleQueue(String, Codec, Handler)], in a batch worker.
    public <T> Builder handleQueueBatch(String queue, Codec<T> codec, BatchHandler<T> handler) {
      return routeBatch(new Route(own(queue), null), codec, decoder(codec), handler);
    }

    /// Like [#handleQueue(String, String, Class, Handler)], in a batch worker.
    public <T> Builder handleQueueBatch(
        String queue, String kind, Class<T> type, BatchHandler<T> handler) {
      return routeBatch(
          new Route(own(queue), requireNonNull(kind, "kind")), type, Payloads.of(type), handler);
    }

    /// Like [#handleQueue(String, String, Codec, Handler)], in a batch worker.
    public <T> Builder handleQueueBatch(
        String queue, String kind, Codec<T> codec, BatchHandler<T> handler) {
      return routeBatch(
          new Route(own(queue), requireNonNull(kind, "kind")), codec, decoder(codec), handler);
    }

    <T> Builder routeTaskBatch(String queue, String kind, Class<T> type, BatchHandler<T> handler) {
      return routeBatch(
          new Route(own(queue), kind), List.of("task", type), Payloads.arguments(type), handler);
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
      handlersAttempts = Math.min(handlersAttempts, AttemptLimit.of(handler));
      return add(byRoute, route, Handlers.decoding(decoder, handler));
    }

    /// Kinds that have the same handler and the same `format` share batches.
    ///
    /// @param format the class or codec that `decoder` was made from
    private <T> Builder routeBatch(
        Route route, Object format, Payloads.Decoder<T> decoder, BatchHandler<T> handler) {
      BatchRoute<T> own = new BatchRoute<>(decoder, handler);
      return add(
          batchesByRoute,
          route,
          batchRoutes.computeIfAbsent(List.of(format, handler), absent -> own));
    }

    private <H> Builder add(Map<Route, H> handlers, Route route, H handler) {
      if (handlers.putIfAbsent(route, handler) != null) {
        throw new IllegalArgumentException("two handlers for " + route + "; only one is allowed");
      }
      return this;
    }

    /// The delay with which an item is released if its kind has no handler, so that it uses no
    /// attempt and survives a rolling deploy. Defaults to 30 seconds.
    public Builder giveBackUnknownKinds(Duration delay) {
      unknownKindDelay = Ranges.check("delay", delay, Duration.ofSeconds(1), TIME_MAX);
      return this;
    }

    /// Stores the response's [body][StepFailure#body()] with the failure of a step. Anyone who may
    /// read the job's checkpoints can see it.
    public Builder failureBody() {
      rules = rules.plus(TaskRules.FAILURE_BODY);
      return this;
    }

    /// Writes a `ZonedDateTime` in steps and results with the name of its zone, as in
    /// `2027-01-01T00:30:00+01:00[Europe/Berlin]`, which parsers of RFC 3339 cannot read.
    public Builder namedZones() {
      rules = rules.plus(TaskRules.NAMED_ZONES);
      return this;
    }

    /// Sets a check that runs on the caller's thread before each step and save. If it reports an
    /// open transaction, the job is rejected, because a rollback would undo the work of a stored
    /// step. By default, it asks Spring, if the program has it.
    public Builder inTransaction(BooleanSupplier check) {
      inTransaction = requireNonNull(check, "check");
      return this;
    }

    /// Adds middleware. The middleware that is added first is the outermost.
    public Builder use(Middleware value) {
      DroppedWork.refuse(value);
      middleware.add(value);
      return this;
    }

    /// How many handlers run at once, each on its own thread: 1 to 10,000. Defaults to 10.
    public Builder concurrency(int value) {
      concurrency = Ranges.check("concurrency", value, 1, CONCURRENCY_MAX);
      return this;
    }

    /// How many extra items to lease ahead, so that handlers do not wait for calls: 0 to 1,000. It
    /// applies only above 100 completed items per second, and is suspended for a minute after an
    /// item with a tenant or a group. Items that wait for over a second are released without
    /// calling [#onSettled]. If the process is killed, each prefetched item loses an attempt.
    ///
    /// By default, the worker prefetches only items that have two more attempts, and only if its
    /// queues have no `rate` or `max_leased` and it has no [#maxItems]. A number skips these
    /// checks.
    public Builder prefetch(int value) {
      prefetch = Ranges.check("prefetch", value, 0, Limits.LEASE_ITEMS_MAX);
      return this;
    }

    /// How long handlers may keep running after a stop. Defaults to 25 seconds.
    public Builder grace(Duration value) {
      grace = Ranges.check("grace", value, Duration.ZERO, TIME_MAX);
      return this;
    }

    /// How long a handler may run before it is cancelled. By default there is no limit, and a
    /// warning is logged after an hour.
    public Builder maxRuntime(Duration value) {
      maxRuntime = Ranges.check("maxRuntime", value, Duration.ofMillis(1), TIME_MAX);
      return this;
    }

    /// Serves `/health/live` and `/health/ready` on this port of all interfaces, from [#build()]
    /// until the worker has stopped. The first fails only when stuck handlers hold all slots.
    public Builder health(int port) {
      return health(new InetSocketAddress(port));
    }

    /// Like [#health(int)], on one interface.
    public Builder health(InetSocketAddress address) {
      health = requireNonNull(address, "address");
      return this;
    }

    /// Whether the error of a failed item includes the stack trace. Defaults to true.
    public Builder stackTraces(boolean value) {
      stackTraces = value;
      return this;
    }

    /// Whether a job's last failure is logged as an error. Defaults to true. Turn it off if
    /// [#onSettled] reports failures.
    public Builder logLastFailures(boolean value) {
      logLastFailures = value;
      return this;
    }

    /// How long to wait for a cancelled handler before its item is returned to the queue anyway.
    /// Defaults to 2 seconds. The handler occupies its slot until it actually ends.
    public Builder cancelTimeout(Duration value) {
      cancelTimeout = Ranges.check("cancelTimeout", value, Duration.ZERO, TIME_MAX);
      return this;
    }

    /// How long a lease call waits for items: 0.5 seconds to 15 minutes. Defaults to 30 seconds.
    /// The worker shortens its calls automatically if a proxy cuts them off.
    public Builder pollTimeout(Duration value) {
      pollTimeout = Ranges.check("pollTimeout", value, Polls.SHORT, Limits.REQUEST_TIMEOUT_MAX);
      return this;
    }

    /// The worker's name in the dashboard, to which a random suffix is added. Defaults to
    /// `$HOSTNAME` and the process id.
    public Builder clientId(String value) {
      clientId = requireNonNull(value, "clientId");
      return this;
    }

    /// Stops the worker after it has leased and settled this many items. Items that are released
    /// because an earlier item of their group failed, or because no slot became free, do not count.
    public Builder maxItems(long value) {
      maxItems = Ranges.check("maxItems", value, 1L, Long.MAX_VALUE);
      return this;
    }

    /// Stops the worker when it holds no items and gets none for half a second. It does not wait
    /// for scheduled items or other workers' items. It does wait for items that a limit or a group
    /// holds back, if the key has the permission `queue.stats`. Implies [#failWithoutQueue()].
    public Builder stopWhenEmpty() {
      stopWhenEmpty = true;
      return failWithoutQueue();
    }

    /// Fails if the queue does not exist, instead of waiting for it.
    public Builder failWithoutQueue() {
      failWithoutQueue = true;
      return this;
    }

    /// Sets a listener for the outcome of each item, which is called after the node has responded.
    /// It must be thread-safe. Without a listener, rejected items are logged.
    public Builder onSettled(BiConsumer<Item<byte[]>, Ending> value) {
      onSettled = value;
      return this;
    }

    /// Sets a listener that runs once, on [Worker#stop()], [Worker#stopNow()] or a stop signal.
    public Builder onStopping(Runnable value) {
      onStopping = value;
      return this;
    }

    /// Sets an action that gets the name of a queue which a lease call has not found. It runs
    /// before the next lease call, and is retried instead of that call while it throws
    /// [io.querator.client.QueratorException]. A worker of tasks uses it to register its failure
    /// handlers again.
    public Builder afterMissingQueue(Consumer<String> value) {
      afterMissingQueue = requireNonNull(value, "action");
      return this;
    }

    /// Where spans and metrics go. Defaults to the global instance at the time of [#build()].
    public Builder openTelemetry(OpenTelemetry value) {
      openTelemetry = value;
      return this;
    }

    /// Creates all threads of the worker, instead of platform threads. Virtual threads suit
    /// handlers that mostly wait. Handlers that compute on them can delay the extension of leases.
    /// The worker keeps the JVM alive unless the factory creates platform threads that are daemons.
    public Builder threads(ThreadFactory value) {
      threads = requireNonNull(value, "threads");
      return this;
    }

    /// Starts a new trace for each item and links it to the producer's, instead of continuing it.
    public Builder linkTraces() {
      linkTraces = true;
      return this;
    }

    /// Builds the worker without contacting a node.
    ///
    /// @throws IllegalStateException if there is no handler, or if a batch worker has a handler for
    ///   single items, prefetching or middleware
    public Worker build() {
      checkBatching();
      OpenTelemetry chosen = openTelemetry == null ? Telemetry.global() : openTelemetry;
      List<QueueCalls> calls = new ArrayList<>();
      for (String queue : queues) {
        Telemetry telemetry = new Telemetry(chosen, client.settings(), queue, linkTraces);
        QueueInfo assumed = declared.getOrDefault(queue, QueueTimes.ASSUMED);
        calls.add(
            new QueueCalls(
                client,
                telemetry,
                queue,
                new QueueTimes.Cache(client, queue, assumed),
                new StepBatcher(client)));
      }
      return new Worker(
          new Queues(calls),
          new WorkerSettings(
              String.join(",", queues),
              new Handlers(
                  byRoute, batchesByRoute, middleware, unknownKindDelay, rules, inTransaction),
              concurrency,
              batching,
              new WorkerSettings.Polling(
                  clientId,
                  pollTimeout,
                  maxItems,
                  prefetching(),
                  stopWhenEmpty,
                  failWithoutQueue,
                  afterMissingQueue),
              new WorkerSettings.Patience(grace, maxRuntime, cancelTimeout, slotWait),
              stackTraces,
              logLastFailures,
              onSettled,
              onStopping),
          threads,
          health,
          new PendingDeclarations(declarations));
    }

    private WorkerSettings.Prefetching prefetching() {
      // Items that are released unprocessed would count towards maxItems.
      int usual =
          maxItems < Long.MAX_VALUE
              ? 0
              : Math.min(PREFETCH_PER_HANDLER * concurrency, Limits.LEASE_ITEMS_MAX);
      return new WorkerSettings.Prefetching(
          prefetch == null ? usual : prefetch, prefetch == null, handlersAttempts);
    }

    private void checkBatching() {
      if (!batching.isOn()) {
        require(batchesByRoute.isEmpty(), "batch handlers need a batchSize; call batches()");
        return;
      }
      require(byRoute.isEmpty(), "a batch worker's handlers must take a list of items");
      require(
          prefetch == null || prefetch == 0,
          "a batch worker cannot prefetch; raise batchSize or concurrency instead");
      require(middleware.isEmpty(), "middleware takes one item; wrap the batch handler instead");
    }

    private static void require(boolean condition, String problem) {
      if (!condition) {
        throw new IllegalStateException(problem);
      }
    }
  }
}
