package io.querator.chaos.outbox;

import com.mongodb.MongoException;
import io.querator.chaos.cluster.Cluster;
import io.querator.chaos.cluster.Database;
import io.querator.chaos.cluster.Storage;
import io.querator.chaos.history.Entry;
import io.querator.chaos.history.History;
import io.querator.chaos.workload.Operator;
import io.querator.client.ClientSettings;
import io.querator.client.QueratorClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

/// The application of a run, with the consumers of its jobs. It writes each order and the order's
/// job in one transaction, so the table of orders says exactly which jobs must arrive.
///
/// The application connects to the database directly, while the nodes reach the outbox through the
/// run's links. Used by one thread.
public final class OrderWorkload implements AutoCloseable {
  private static final int WRITERS = 4;

  /// One more writer keeps its transactions open for up to this long, so that its rows appear
  /// behind rows that are already gone.
  private static final int LATE_COMMIT_MILLIS = 15_000;

  private static final Duration REPARTITION_PAUSE = Duration.ofSeconds(11);
  private static final Duration CALL_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration WRITE_TIMEOUT = Duration.ofMinutes(10);
  private static final Duration DRAIN_TIMEOUT = Duration.ofMinutes(3);

  /// Added to [#DRAIN_TIMEOUT], because a large run can leave a large backlog on a slow machine.
  private static final Duration DRAIN_TIME_PER_ORDER = Duration.ofMillis(1);

  private static final Duration POLL_PAUSE = Duration.ofMillis(500);

  private final OrderDatabase.Source database;
  private final QueratorClient client;
  private final History history;
  private final LongSupplier clock;
  private final Operator operator;
  private final OrderConsumers consumers;
  private final List<String> workedQueues;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final CountDownLatch end = new CountDownLatch(1);
  private final List<Future<?>> writers = new ArrayList<>();
  private final List<Future<?>> others = new ArrayList<>();
  private final AtomicLong placed = new AtomicLong();

  /// @param jar the packaged node
  /// @param clock nanoseconds since the run began
  public OrderWorkload(
      Storage storage,
      OrderRoute route,
      Cluster cluster,
      Path jar,
      History history,
      LongSupplier clock)
      throws IOException, InterruptedException {
    this.database =
        source(route.pgpool() ? Storage.Own.POSTGRES : storage, cluster.outboxDatabase(), jar);
    this.history = history;
    this.clock = clock;
    client =
        new QueratorClient(
            ClientSettings.builder(List.of(cluster.balancer().uri()))
                .callTimeout(CALL_TIMEOUT)
                .build());
    operator = new Operator(client, history, clock);
    workedQueues = route.workedQueues();
    consumers = route.topic() ? new OrderSubscribers(operator) : new OrderWorkers(operator, route);
  }

  private static OrderDatabase.Source source(Storage storage, Database database, Path jar)
      throws IOException, InterruptedException {
    String ddl = outboxDdl(storage, jar);
    if (storage == Storage.Own.MONGODB) {
      InetSocketAddress server = database.addresses().getFirst();
      String entry = server.getAddress().getHostAddress() + ":" + server.getPort();
      return () ->
          new MongoOrders(Objects.requireNonNull(database.settings(entry).get("url")), ddl);
    }
    return () -> new SqlOrders(database.connect(), ddl);
  }

  /// What `querator outbox ddl` prints.
  public static String outboxDdl(Storage storage, Path jar)
      throws IOException, InterruptedException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    Process process =
        new ProcessBuilder(java, "-jar", jar.toString(), "outbox", "ddl", storage.text())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    String ddl = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException("querator outbox ddl ended with " + process.exitValue());
    }
    return ddl;
  }

  /// Creates the tables and the queues, and starts to place `orders` orders evenly over `time`.
  public void start(int orders, Duration time, long seed) throws IOException, InterruptedException {
    try (OrderDatabase connection = database.connect()) {
      connection.createTables();
    } catch (SQLException e) {
      throw new IllegalStateException("cannot create the application's tables", e);
    }
    consumers.start(time, seed);
    RandomGenerator seeds = random(seed);
    OrderWriter.Shared shared =
        new OrderWriter.Shared(database, orders, time, placed, history, clock);
    for (int i = 0; i <= WRITERS; i++) {
      int holdMillis = i == WRITERS ? LATE_COMMIT_MILLIS : 0;
      writers.add(
          begin(new OrderWriter(shared, "w" + i, holdMillis, random(seeds.nextLong()))::work));
    }
    others.add(begin(() -> repartition(seeds)));
  }

  private static RandomGenerator random(long seed) {
    return RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
  }

  private interface Work {
    void run() throws InterruptedException;
  }

  private Future<?> begin(Work work) {
    return threads.submit(() -> {
      work.run();
      return null;
    });
  }

  /// Changes the queues that have workers, or else the topic. A busy topic refuses the change,
  /// because its subscriptions are always behind.
  private void repartition(RandomGenerator random) throws InterruptedException {
    List<String> queues = workedQueues.isEmpty() ? List.of(Order.QUEUE) : workedQueues;
    while (!end.await(REPARTITION_PAUSE.toMillis(), TimeUnit.MILLISECONDS)) {
      operator.repartition(queues.get(random.nextInt(queues.size())), random);
    }
  }

  /// Waits until all orders are placed and their jobs are completed, and records the table of
  /// orders. Jobs that do not arrive in time are left for the checker to find.
  public void finish() throws InterruptedException {
    await(writers);
    if (!awaitDrained()) {
      history.add(new Entry.Backlog(Order.QUEUE));
    }
    end.countDown();
    await(others);
    consumers.finish();
    try (OrderDatabase connection = database.connect()) {
      history.add(new Entry.Orders(connection.orders(), connection.outboxRows(), workedQueues));
    } catch (SQLException e) {
      throw new IllegalStateException("cannot read the orders", e);
    }
  }

  /// Waits until no job is left twice in a row, because statistics can trail the last commit.
  private boolean awaitDrained() throws InterruptedException {
    Duration timeout = DRAIN_TIMEOUT.plus(DRAIN_TIME_PER_ORDER.multipliedBy(placed.get()));
    long deadline = System.nanoTime() + timeout.toNanos();
    int quiet = 0;
    while (quiet < 2 && System.nanoTime() < deadline) {
      Thread.sleep(POLL_PAUSE); // Statistics can only be polled.
      quiet = isDrained() ? quiet + 1 : 0;
    }
    return quiet > 0;
  }

  /// A row is deleted only after its job is stored, so the outbox has to be checked first.
  private boolean isDrained() {
    try (OrderDatabase connection = database.connect()) {
      return connection.outboxRows() == 0 && consumers.isDrained();
    } catch (SQLException | MongoException e) {
      // The database may still be recovering from the last fault.
      return false;
    }
  }

  private static void await(List<Future<?>> clients) throws InterruptedException {
    for (Future<?> client : clients) {
      try {
        client.get(WRITE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      } catch (ExecutionException | TimeoutException e) {
        throw new IllegalStateException("the application failed", e);
      }
    }
  }

  @Override
  public void close() {
    end.countDown();
    threads.shutdownNow();
    consumers.close();
    client.close();
  }
}
