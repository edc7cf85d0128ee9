package io.querator.node;

import static java.util.Objects.requireNonNull;

import io.querator.access.AccessData;
import io.querator.api.Api;
import io.querator.api.CallHandlers;
import io.querator.api.field.Deadlines;
import io.querator.api.outbox.OutboxCalls;
import io.querator.api.push.PushTask;
import io.querator.api.push.PushWatch;
import io.querator.api.quota.Quotas;
import io.querator.api.wiring.Wiring;
import io.querator.client.Permission;
import io.querator.client.TlsFiles;
import io.querator.cluster.member.ClusterMember;
import io.querator.connectors.outbox.Outboxes;
import io.querator.connectors.sqs.signature.SignatureAuthenticator;
import io.querator.connectors.webhook.Pushers;
import io.querator.dashboard.Dashboard;
import io.querator.node.access.AuditLog;
import io.querator.node.access.GuardedPage;
import io.querator.node.access.KeyAuthenticator;
import io.querator.node.check.ClusterChecks;
import io.querator.node.check.SelfCheck;
import io.querator.node.config.AccessMode;
import io.querator.node.config.NodeSettings;
import io.querator.node.health.HealthReporter;
import io.querator.node.health.NodeState;
import io.querator.node.health.NodeState.Phase;
import io.querator.node.http.HttpApi;
import io.querator.node.http.HttpServer;
import io.querator.node.http.Page;
import io.querator.node.log.StandardStreams;
import io.querator.node.metric.NodeMetrics;
import io.querator.node.metric.PushMeasures;
import io.querator.node.page.BacklogPage;
import io.querator.node.page.ClusterPage;
import io.querator.node.page.DashboardPage;
import io.querator.node.page.OpenApi;
import io.querator.node.trace.Tracing;
import io.querator.queue.budget.MemoryPool;
import io.querator.queue.time.NodeClock;
import io.querator.service.AdmissionRules;
import io.querator.service.Queues;
import io.querator.service.finding.Finding;
import io.querator.service.finding.Findings;
import io.querator.service.health.DamageFindings;
import io.querator.service.health.DuplicateNodes;
import io.querator.service.wiring.NodeService;
import io.querator.storage.database.Database;
import java.time.Duration;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Assembles, starts and stops all the components of one node.
///
/// [#start] and [#close] are each called once. [#close] may be called while [#start] is running.
public final class Node implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Node.class);

  /// How long [#close] waits for an interrupted [#start] to return.
  private static final Duration START_END = Duration.ofSeconds(60);

  /// How long startup waits to be admitted to the cluster. It is longer than a leader election.
  private static final Duration ADMISSION = Duration.ofSeconds(5);

  private static final Duration OWNERSHIP_POLL = Duration.ofMillis(50);

  /// The longest wait for the warm-up, which hangs if a storage does.
  private static final Duration WARM_UP = Duration.ofSeconds(10);

  private static final int OK = 200;

  private final NodeSettings settings;
  private final DatabaseOpener opener;
  private final NodeClock clock = WallClock.nodeClock();
  private final NodeState state = new NodeState();
  private final NodeMetrics metrics = new NodeMetrics(NodeVersion.text());
  private final HealthReporter health;

  /// The findings of components that exist before the service does.
  private final Findings findings = new Findings();

  private final StopRequest stop = new StopRequest();
  private final KeyAuthenticator keys;
  private final ServingCheck servingCheck;
  private final SqsWiring sqs;
  private final AuditLog audit;
  private final CountDownLatch startEnded = new CountDownLatch(1);

  /// What [#close] closes before the service stops taking calls, and what it closes after the
  /// service. Both are stacks, so a part is closed before the parts that it was created from.
  private final Deque<Runnable> connectors = new ConcurrentLinkedDeque<>();

  private final Deque<Runnable> resources = new ConcurrentLinkedDeque<>();

  // Pages and close() read these fields while the node is still starting.
  private volatile @Nullable Thread starter;
  private volatile @Nullable HttpServer http;
  private volatile @Nullable NodeService service;
  private volatile @Nullable ClusterConnection cluster;
  private volatile @Nullable AccessData access;
  private volatile @Nullable Pushers pushers;
  private volatile @Nullable Api api;
  private volatile Tracing tracing = Tracing.OFF;
  private final List<MemoryPool> pools = new CopyOnWriteArrayList<>();

  public Node(NodeSettings settings) {
    this(settings, Database::open);
  }

  public Node(NodeSettings settings, DatabaseOpener opener) {
    AccessStart.checkMode(settings);
    this.settings = settings;
    this.opener = opener;
    keys =
        new KeyAuthenticator(
            () -> access, AccessStart.rules(settings.access(), clock), clock.calendar());
    servingCheck = new ServingCheck(state, keys);
    sqs = new SqsWiring(settings, servingCheck);
    audit =
        new AuditLog(metrics.access()::refused, settings.access().mode() == AccessMode.OPEN, clock);
    health = new HealthReporter(NodeVersion.text(), state, settings.health(), clock.calendar());
    findings.add(() -> ClusterSecret.findings(settings.cluster()));
    findings.add(StandardStreams::findings);
    metrics.counter(
        "log_lines_dropped",
        "Log and audit lines that were lost, because standard output was blocked or has failed.",
        StandardStreams::dropped);
    AccessStart.note(settings).ifPresent(health::note);
    if (settings.keepsNothing()) {
      log.atWarn().log(Databases.NOTHING_KEPT);
      health.note(Databases.NOTHING_KEPT);
    }
  }

  /// The parts that the connectors and the API are built on.
  private record Core(
      HttpServer server,
      ClusterConnection cluster,
      NodeService service,
      AccessData access,
      Quotas quotas) {}

  /// Starts the node. It listens first, so that it answers health checks while it waits for its
  /// databases, and so that a port conflict is reported before any database is touched.
  ///
  /// @throws StartException if the node cannot start; it must be closed nevertheless
  public void start() {
    starter = Thread.currentThread();
    try {
      stop.check();
      Optional<StartupDefinitions> definitions =
          Optional.ofNullable(settings.apply()).map(StartupDefinitions::new);
      HttpServer server = listen();
      tracing = startTracing();
      long deadlineNanos = System.nanoTime() + settings.startTimeout().toNanos();
      Databases databases = openDatabases(deadlineNanos);
      Core core = createCore(server, databases, listenToNodes(server));
      Outboxes outboxes = createOutboxes(core, databases);
      connectors.push(outboxes::close);
      Pushers pushing = createPushers();
      pushers = pushing;
      Api calls = serveCalls(core, outboxes, pushing);
      sqs.serve(calls, core.service());
      joinCluster(core, databases, deadlineNanos);
      definitions.ifPresent(file -> file.apply(calls.whileStarting(), stop));
      state.advance(Phase.SERVING);
      outboxes.start();
      if (settings.hold()) {
        HoldNotice.report(core.service().findings());
      } else {
        startPushing(core.service(), pushing, calls);
      }
      logAddress("ready");
    } finally {
      startEnded.countDown();
    }
  }

  private HttpServer listen() {
    Certificates own = certificates("api", settings.tls().files());
    HttpServer server = Listener.start(settings, pages(), own == null ? null : own.forClients());
    http = server;
    logAddress("listening");
    metrics.gauge("http_connections", "Open connections.", () -> server.load().connections());
    metrics.gauge(
        "http_calls_in_flight",
        "Running requests, including long polls.",
        () -> server.load().calls());
    metrics.gauge(
        "http_body_bytes",
        "Memory held by the bodies of running requests.",
        () -> server.load().bodyBytes());
    return server;
  }

  private void logAddress(String event) {
    log.atInfo()
        .addKeyValue("host", settings.listen().host())
        .addKeyValue("port", port())
        .log(event);
  }

  private Databases openDatabases(long deadlineNanos) {
    Databases databases = new Databases(settings, opener, metrics.registry(), stop);
    resources.push(databases::close);
    health.explain(databases::openErrors);
    databases.open(deadlineNanos);
    health.watch(databases.questions(clock));
    health.tell(databases::problems);
    return databases;
  }

  private ClusterConnection listenToNodes(HttpServer server) {
    Certificates own = certificates("cluster", settings.cluster().tls());
    ClusterConnection connection =
        new ClusterConnection(settings, clock, state, server, own, metrics.forwards()::passed);
    cluster = connection;
    resources.push(connection::close);
    metrics.counters(
        "cluster_calls",
        "Calls to other nodes: forwarded requests under `/v1/`, and messages under `/peer/`.",
        "path",
        connection.sent());
    return connection;
  }

  private Core createCore(HttpServer server, Databases databases, ClusterConnection connection) {
    guard(databases, connection.checks());
    AccessData allowed = connection.access(databases.accessLog(), clock.calendar());
    access = allowed;
    resources.push(allowed::close);
    Queues queues = new Queues();
    Quotas quotas = connection.quotas(allowed, queues, clock);
    resources.push(quotas::close);
    NodeService.Setup setup =
        Services.setup(settings, databases, clock, metrics.turns(), connection.membership());
    NodeService opened =
        new NodeService(setup, queues, new AdmissionRules(quotas::of, settings.hold()));
    opened.findings().add(findings::current);
    service = opened;
    allowed.onLoss(() -> opened.losses().ofAccessData(settings.storages().getFirst().name()));
    metrics.gauge(
        "access_revision",
        "The number of the latest change to users, keys and roles. It should be the"
            + " same on all nodes.",
        allowed::revision);
    metrics.gauge(
        "access_records",
        "Stored access records, such as users, keys and roles.",
        allowed.book()::size);
    metrics.observe(quotas, settings.metrics());
    observe(opened);
    return new Core(server, connection, opened, allowed, quotas);
  }

  private void guard(Databases databases, ClusterChecks checks) {
    if (settings.cluster().seeds() != null) {
      databases.all().forEach(database -> database.guardWith(checks));
      findings.add(checks::findings);
      health.unreadyIf(() -> checks.failures().stream().map(Finding::kind).findFirst());
    }
  }

  private Outboxes createOutboxes(Core core, Databases databases) {
    OutboxCalls calls = Wiring.outboxCalls(core.service(), core.quotas());
    MemoryPool pool = core.server().memory().pool();
    Outboxes outboxes =
        new Outboxes(
            OutboxSources.of(settings, databases, core.cluster().checks()), calls, pool, clock);
    metrics.observe(outboxes);
    return outboxes;
  }

  private Pushers createPushers() {
    PushMeasures pushes = metrics.pushes(settings.metrics());
    Pushers pushing =
        new Pushers(PushStart.settings(settings), pushes.andThen(tracing.pushes()), clock);
    pushes.observe(pushing);
    return pushing;
  }

  private static void startPushing(NodeService opened, Pushers pushing, Api calls) {
    if (!pushing.local().allowed().isNone()) {
      Deadlines deadlines = new Deadlines(opened.clock());
      opened.schedule(
          new PushTask(opened.definitions(), deadlines, queue -> pushing.start(calls, queue)));
    }
    opened.schedule(new PushWatch(opened.stats(), opened.calendar(), pushing.local()));
  }

  /// Gives both listeners their handlers. Clients' calls are refused until [Phase#SERVING].
  private Api serveCalls(Core core, Outboxes outboxes, Pushers pushing) {
    NodeService opened = core.service();
    ClusterConnection connection = core.cluster();
    core.server().memory().shareAmong(opened.queues(), opened.pools().deliveries());
    pools.addAll(opened.pools().all());
    pools.addAll(List.of(core.server().memory().pool(), connection.pool(), pushing.pool()));
    metrics.observe(pools, settings.metrics());
    CallHandlers handlers =
        Wiring.handlers(
            opened,
            connection.forwarding(),
            core.access(),
            core.quotas(),
            outboxes,
            pushing.local(),
            pools,
            tracing.calls());
    connection.serve(opened, handlers);
    Api.Policy policy =
        new Api.Policy(
            servingCheck::check, settings.http().callsMax(), metrics.calls()::answered, audit);
    Api calls = new Api(handlers, opened::allNodesAreNew, policy);
    api = calls;
    core.server().serve(calls);
    return calls;
  }

  private void joinCluster(Core core, Databases databases, long firstDeadlineNanos) {
    state.advance(Phase.JOINING);
    ClusterMember member = core.cluster().member();
    CompletableFuture<?> found = core.cluster().vote();
    StartChecks checks = new StartChecks(settings, core.cluster().checks(), stop);
    long deadlineNanos = checks.awaitDatabase(firstDeadlineNanos);
    CompletableFuture<?> opened = core.service().start();
    core.cluster().answerFor(core.service(), core.access(), core.quotas());
    // A member gets partitions at once, so it first loads what their calls need.
    boolean _ = stop.await(core.service().whenQueuesKnown(), remaining(deadlineNanos));
    findings.add(() ->
        core.access().damaged().stream()
            .map(row -> Finding.critical(DamageFindings.KIND, row.cause(), row.remedy()))
            .toList());
    boolean _ = stop.await(core.access().start(), remaining(deadlineNanos));
    AccessStart.begin(settings, core.access(), member.node().value());
    awaitWarmUp(core.service(), deadlineNanos);
    deadlineNanos = checks.awaitCallBack(deadlineNanos);
    deadlineNanos = checks.awaitReleases(member, deadlineNanos);
    checks.lockOutOldReleases(databases.catalogue(), deadlineNanos);
    member.join();
    startSelfCheck(core);
    if (!stop.await(found, remaining(deadlineNanos))) {
      throw checks.noLeader(member);
    }
    // Only members are notified of changes, such as a deleted API key.
    if (!stop.await(member.whenAdmitted(), ADMISSION)) {
      log.atWarn().log("serving, although the cluster has not admitted this node yet");
    }
    // Partitions that take longer continue to open, and their calls wait for them.
    if (!stop.await(opened, remaining(deadlineNanos))) {
      log.atWarn().log("serving, though some partitions are not open yet");
    }
    OpeningElsewhere others =
        new OpeningElsewhere(
            member.node(), member.view().partitions(), remaining(deadlineNanos), System.nanoTime());
    while (others.isWorthWaiting(member.view().partitions(), System.nanoTime())) {
      stop.await(OWNERSHIP_POLL);
    }
  }

  private void startSelfCheck(Core core) {
    NodeService opened = core.service();
    SelfCheck check =
        new SelfCheck(
            core.cluster().checks(),
            opened.member(),
            opened.queues(),
            opened.hangDetector(),
            opened.clusterFindings(),
            settings.data(),
            settings.cluster().lease());
    connectors.push(check::close);
    findings.add(check::findings);
    health.unreadyIf(() -> check.unready().map(Finding::kind));
    health.needsRestartIf(check::needsRestart);
    ClusterMember member = core.cluster().member();
    // After a restart, the table lists the previous process until this one is admitted.
    CompletableFuture<?> admitted = member.whenAdmitted();
    health.unreadyIf(() ->
        admitted.isDone() && member.isReplaced()
            ? Optional.of(DuplicateNodes.KIND)
            : Optional.empty());
    check.start();
  }

  private Tracing startTracing() {
    try {
      return Tracing.start(
          settings.traces(),
          new Tracing.Source(Services.owner(settings), NodeVersion.text(), clock.calendar()));
    } catch (IllegalArgumentException e) {
      throw new StartException("cannot send spans: " + e.getMessage(), e);
    }
  }

  /// @param files null disables TLS
  private @Nullable Certificates certificates(String listener, @Nullable TlsFiles files) {
    if (files == null) {
      return null;
    }
    Certificates opened = new Certificates(listener, files, WallClock.system()).watch();
    resources.push(opened::close);
    metrics.certificate(listener, opened::secondsLeft, opened::lifetimeSeconds, opened::failures);
    return opened;
  }

  /// A member takes partitions from other nodes a few seconds after it has joined, however slow it
  /// still is. So it warms up before it joins, unless there is nothing that it could take.
  private void awaitWarmUp(NodeService opened, long deadlineNanos) {
    if (settings.cluster().seeds() == null || opened.queues().all().isEmpty()) {
      return;
    }
    log.atInfo().log("warming up before joining the cluster");
    Duration patience = Collections.min(List.of(WARM_UP, remaining(deadlineNanos).dividedBy(2)));
    if (!stop.await(opened.warmUp(), patience)) {
      log.atInfo().log("joining the cluster although the warm-up has not ended");
    }
  }

  private static Duration remaining(long deadlineNanos) {
    return Duration.ofNanos(Math.max(0, deadlineNanos - System.nanoTime()));
  }

  /// Returns the port of the API listener.
  ///
  /// @throws IllegalStateException if the node is not listening yet
  public int port() {
    HttpServer server = http;
    if (server == null) {
      throw new IllegalStateException("not listening");
    }
    return server.port();
  }

  /// Returns how many reservations have had to wait for memory so far.
  long memoryWaits() {
    return pools.stream().mapToLong(MemoryPool::waits).sum();
  }

  /// The entry point for calls from inside this process. They have the same checks, limits and
  /// routing as the calls of clients.
  ///
  /// @throws IllegalStateException if the node has not been started
  public Api api() {
    Api calls = api;
    if (calls == null) {
      throw new IllegalStateException("the node has not been started");
    }
    return calls;
  }

  /// Returns the node's queues and partitions, or null if it has not been started.
  public @Nullable NodeService service() {
    return service;
  }

  private HttpApi pages() {
    Page dashboard = new DashboardPage(Dashboard.load(settings.dashboard().hidePayloads()));
    Map<String, Page> pages =
        Map.of(
            "/",
            dashboard,
            DashboardPage.FILES + "*",
            dashboard,
            "/cluster",
            new GuardedPage(keys, Permission.SYSTEM_HEALTH, _ -> cluster()),
            "/health",
            _ -> health.health().page(),
            "/health/live",
            _ -> health.live().page(),
            "/health/ready",
            _ -> health.ready().page(),
            OpenApi.PATH,
            OpenApi.page(),
            BacklogPage.PATH + "*",
            new BacklogPage(this::backlog, keys),
            "/metrics",
            metricsPage());
    return new HttpApi(
        pages,
        Map.of(),
        AccessStart.sites(settings),
        servingCheck,
        audit,
        sqs.adapter(new SignatureAuthenticator(keys, WallClock.system()), metrics.sqs()));
  }

  private Page metricsPage() {
    Page page = _ -> new Page.Content(OK, NodeMetrics.CONTENT_TYPE, metrics.text());
    return settings.access().metricsNeedKey()
        ? new GuardedPage(keys, Permission.SYSTEM_METRICS, page)
            .orWithKey(settings.access().metricsKey())
        : page;
  }

  private BacklogPage.@Nullable Source backlog() {
    NodeService serving = service;
    return serving == null
        ? null
        : new BacklogPage.Source(Wiring.queueLookup(serving), serving.stats(), serving.calendar());
  }

  private Page.Content cluster() {
    NodeService serving = service;
    return serving == null
        ? ClusterPage.starting(Services.owner(settings), findings.current())
        : ClusterPage.of(
            serving.member(),
            serving.queues(),
            serving.clusterFindings(),
            serving.missing(),
            health.health());
  }

  NodeMetrics metrics() {
    return metrics;
  }

  private void observe(NodeService opened) {
    metrics.observe(new QueueReadings(opened.queues()), settings.metrics(), clock.calendar());
    metrics.gauge("queue_leases", "Leased items on this node.", opened::leasedItems);
    metrics.gauge("queue_leases_max", "The limit on leased items.", settings.queue()::leasesMax);
    metrics.gauge(
        "queue_missing_partitions",
        "Partitions whose storage is not configured on this node, or does not contain them.",
        opened.missing()::size);
    metrics.gauge("queue_window_bytes", "Memory that caches waiting items.", opened::windowBytes);
    long windowBytes = settings.queue().windowBytes();
    metrics.gauge(
        "queue_window_max_bytes", "The limit on the cache of waiting items.", () -> windowBytes);
    metrics.counter(
        "queue_storage_history_lost",
        "Partitions, queue definitions and access data of which a database has lost commits.",
        opened.losses()::count);
    new RiskReadings(opened::storageRisks).show(metrics, health);
    health.tell(opened.missing()::problems);
    health.tell(opened::cleanupProblems);
    health.noteAll(opened::storageWarnings);
    health.explain(opened::storageFailures);
    ClusterMember member = opened.member();
    ClusterReadings.show(metrics, opened, settings.metrics());
    member.onChange(view -> {
      state.draining(view.draining().contains(member.node()));
      state.allDraining(state.isDraining() && view.draining().size() == view.members().size());
    });
  }

  /// Stops the node. It first reports that it is not ready and hands its partitions to other nodes,
  /// if there are any. Then it stops accepting connections and finishes the calls in flight.
  /// Finally it closes the partitions, the storages and the embedded database.
  ///
  /// @throws RuntimeException if a component failed to close; the others are still closed
  @Override
  public void close() {
    Closing closing = new Closing();
    boolean left = mustHandOver();
    if (left && state.phase() == Phase.JOINING) {
      // The node must not become ready during the handover.
      stop.make();
      closing.step(this::awaitStart);
    }
    if (left) {
      closing.step(this::leave);
    }
    closing.step(this::stopPushing);
    state.advance(left ? Phase.LEFT : Phase.STOPPING);
    stop.make();
    closing.step(this::awaitStart);
    connectors.forEach(closing::step);
    NodeService serving = service;
    HttpServer server = http;
    if (serving != null) {
      closing.step(() -> serving.drain(left));
    }
    if (server != null) {
      closing.step(server::close);
    }
    if (serving != null) {
      closing.step(() -> serving.close(settings.shutdownTimeout()));
    }
    resources.forEach(closing::step);
    closing.step(metrics::close);
    closing.step(tracing::close);
    closing.end();
  }

  /// Whether this node is a member of a cluster with other members. It gets partitions as soon as
  /// it is admitted, which is before it is ready.
  private boolean mustHandOver() {
    Phase phase = state.phase();
    if (phase != Phase.JOINING && phase != Phase.SERVING) {
      return false;
    }
    ClusterMember member = requireNonNull(cluster).member();
    return member.view().members().size() > 1
        && (phase == Phase.SERVING || member.whenAdmitted().isDone());
  }

  /// A node that was never ready keeps refusing clients, and does not wait for load balancers.
  private void leave() {
    Duration drainDelay = Duration.ZERO;
    HttpServer server = http;
    if (server != null && state.phase() == Phase.SERVING) {
      state.advance(Phase.LEAVING);
      // A load balancer may lose a call on a connection that is still open at shutdown.
      server.drain();
      drainDelay = settings.cluster().drainDelay();
    }
    new GracefulLeave(requireNonNull(cluster).member(), drainDelay, settings.shutdownTimeout())
        .run(this::stopPushing);
  }

  /// Pushers report their last results through the API, so this must run while calls are served.
  private void stopPushing() {
    Pushers pushing = pushers;
    if (pushing != null) {
      pushing.close();
    }
  }

  private void awaitStart() {
    Thread starting = starter;
    if (starting == null || startEnded.getCount() == 0) {
      return;
    }
    starting.interrupt();
    try {
      if (!startEnded.await(START_END.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new IllegalStateException("the start did not end within " + START_END);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while stopping", e);
    }
  }

  Findings findings() {
    return findings;
  }
}
