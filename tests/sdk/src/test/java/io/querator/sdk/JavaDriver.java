package io.querator.sdk;

import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.autoconfigure.AutoConfiguredOpenTelemetrySdk;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.task.Tasks;
import io.querator.client.work.GiveBack;
import io.querator.client.work.Item;
import io.querator.client.work.NewItem;
import io.querator.client.work.Producer;
import io.querator.client.work.Reject;
import io.querator.client.work.RetryLater;
import io.querator.client.work.Worker;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/// The driver of the Java client, as SCENARIOS.md describes it.
final class JavaDriver {
  private final Map<String, Integer> seen = new ConcurrentHashMap<>();

  private final Tasks tasks;

  private JavaDriver(QueratorClient client) {
    tasks = new Tasks(client);
  }

  static void main(String[] arguments) throws Exception {
    URI[] nodes = Stream.of(arguments[1].split(",", -1)).map(URI::create).toArray(URI[]::new);
    String queue = arguments[2];
    int concurrency = Integer.parseInt(arguments[3]);
    try (OpenTelemetrySdk _ = telemetry();
        QueratorClient client = QueratorClient.to(nodes)) {
      if (arguments[0].equals("produce")) {
        produce(client, queue, concurrency);
      } else if (arguments[0].equals("enqueue")) {
        new JavaTaskDriver(client, queue).enqueue();
      } else if (arguments[0].equals("tasks")) {
        new JavaTaskDriver(client, queue)
            .work(concurrency, Duration.ofMillis(Long.parseLong(arguments[4])));
      } else {
        Worker.Builder builder = builder(client, queue);
        if (arguments[0].equals("batches")) {
          builder
              .batches(
                  Integer.parseInt(arguments[5]), Duration.ofMillis(Long.parseLong(arguments[6])))
              .handleBatch(Job.class, new JavaBatchDriver());
        } else {
          builder.handle(Job.class, new JavaDriver(client)::handle);
        }
        Worker worker =
            builder
                .concurrency(concurrency)
                .grace(Duration.ofMillis(Long.parseLong(arguments[4])))
                .build();
        IO.println("ready");
        worker.run();
      }
    }
  }

  // Previous release: its client needs this option to behave as today's does.
  private static void chooseStrictMode(Worker.Builder builder) {
    try {
      Class<?> modes = Class.forName("io.querator.client.work.Strictness");
      Worker.Builder.class.getMethod("strict", modes).invoke(builder, modes.getEnumConstants()[0]);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this client has no modes", e);
    }
  }

  private static Worker.Builder builder(QueratorClient client, String queues) {
    Worker.Builder builder = Worker.builder(client, List.of(queues.split(",", -1)));
    if (Boolean.getBoolean("driver.strict")) {
      chooseStrictMode(builder);
    }
    String port = System.getenv("DRIVER_HEALTH_PORT");
    return port == null
        ? builder
        : builder
            .health(new InetSocketAddress("127.0.0.1", Integer.parseInt(port)))
            .maxRuntime(Duration.ofSeconds(2))
            .cancelTimeout(
                Duration.ofMillis(Long.parseLong(System.getenv("DRIVER_CANCEL_GRACE_MS"))));
  }

  private static @Nullable OpenTelemetrySdk telemetry() {
    if (System.getenv("OTEL_EXPORTER_OTLP_ENDPOINT") == null) {
      return null;
    }
    return AutoConfiguredOpenTelemetrySdk.builder()
        .addPropertiesSupplier(() ->
            Map.of(
                "otel.service.name",
                "java",
                "otel.exporter.otlp.protocol",
                "http/protobuf",
                "otel.metrics.exporter",
                "none",
                "otel.logs.exporter",
                "none"))
        .setResultAsGlobal()
        .disableShutdownHook()
        .build()
        .getOpenTelemetrySdk();
  }

  private static void produce(QueratorClient client, String queue, int concurrency) {
    try (Producer producer = Producer.to(client, queue);
        ExecutorService threads = Executors.newFixedThreadPool(concurrency)) {
      for (String line = IO.readln(); line != null; line = IO.readln()) {
        Job job = JsonMapper.shared().readValue(line, Job.class);
        threads.execute(() -> send(producer, job));
      }
    }
  }

  private static void send(Producer producer, Job job) {
    try {
      producer.produce(NewItem.json(job));
      IO.println("produced " + job.name());
    } catch (QueratorException e) {
      IO.println("refused " + job.name() + " " + e.getMessage());
    }
  }

  private void handle(Item<Job> item) throws Exception {
    Job job = item.payload();
    IO.println("start " + job.name() + " " + item.attempts());
    int deliveries = seen.merge(job.name(), 1, Integer::sum);
    if (job.action().equals("script")) {
      new ScriptedHandler(tasks, item, deliveries).run();
    } else if (deliveries <= job.times()) {
      act(item);
    }
    IO.println("done " + job.name());
  }

  private static void act(Item<Job> item) throws InterruptedException {
    Job job = item.payload();
    switch (job.action()) {
      case "return" -> {}
      case "result" -> item.setResult(job.ms());
      case "oversized" -> item.setResult("x".repeat(70_000));
      case "sleep" -> sleep(item, Duration.ofMillis(job.ms()));
      case "block" -> block(job);
      case "linger" -> {
        try {
          sleep(item, Job.FOR_EVER);
        } finally {
          block(job);
          IO.println("lingered " + job.name());
        }
      }
      default -> throw error(job.action(), job);
    }
  }

  /// Returns what an action throws.
  static RuntimeException error(String action, Job job) {
    return switch (action) {
      case "fail" -> new IllegalStateException("failed " + job.name());
      case "later" -> new RetryLater(Duration.ofMillis(job.ms()));
      case "giveback" -> new GiveBack(Duration.ofMillis(job.ms()));
      case "hold" -> GiveBack.holding(Duration.ofMillis(job.ms()));
      case "reject" -> new Reject("rejected " + job.name());
      default -> new Reject("no such action: " + action);
    };
  }

  private static void block(Job job) {
    new CompletableFuture<Job>().completeOnTimeout(job, job.ms(), TimeUnit.MILLISECONDS).join();
  }

  static void sleep(Item<Job> item, Duration time) throws InterruptedException {
    Job job = item.payload();
    try {
      // This is the job itself: work of a given length that an interrupt ends.
      Thread.sleep(time);
    } catch (InterruptedException e) {
      IO.println("cancelled " + job.name());
      item.cancelMessage()
          .filter(message -> !message.isEmpty())
          .ifPresent(message -> IO.println("message " + job.name() + " " + message));
      throw e;
    }
  }
}
