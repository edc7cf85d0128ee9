package io.querator.benchmarks.sides;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.querator.cli.process.ChildNode;
import io.querator.spring.Jobs;
import io.querator.spring.OnJob;
import io.querator.spring.QueratorAutoConfiguration;
import java.util.HashMap;
import java.util.Map;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;

/// Like [JavaJobsSide], but both processes use the Spring Boot starter, with a JSON payload.
record SpringJobsSide(Server server, ChildNode node, WorkerProcess workers) implements Side {
  record Payload(String text) {}

  record Handler(Runnable counter) {
    @OnJob("job")
    void handle(Payload payload) {
      counter.run();
    }
  }

  @Override
  public String name() {
    return "Querator, Spring";
  }

  @Override
  public String settings() {
    return "this build, one node, one partition, Jobs and @OnJob, keep=0s as in the plain client's queue";
  }

  @Override
  public Measured run(Work work) throws InterruptedException {
    return JavaClientSide.onNewQueue(
        node,
        (_, queue) -> {
          Load load = Load.ofJobs(work, server::cpu);
          String address = node.uri() + " " + queue;
          Payload payload = new Payload(new String(work.payload(), UTF_8));
          try (var application =
                  start(address, Map.of("querator.worker.enabled", false), () -> {});
              JobWorker.Running _ =
                  workers.start(JobWorker.QUERATOR_SPRING, address, work.consumers(), load)) {
            Jobs jobs = application.getBean(Jobs.class);
            for (int i = 0; i < work.producers(); i++) {
              load.producer(() -> {
                jobs.enqueue(payload);
                return 1;
              });
            }
            return load.run(() -> JavaClientSide.cpu(node));
          }
        });
  }

  /// @param address the URL of the node, a space, and the name of the queue
  static JobWorker.Running work(String address, int concurrency, Runnable handler) {
    return start(address, Map.of("querator.worker.concurrency", concurrency), handler)::close;
  }

  private static ConfigurableApplicationContext start(
      String address, Map<String, Object> worker, Runnable handler) {
    String[] parts = address.split(" ", 2);
    Map<String, Object> properties = new HashMap<>(worker);
    properties.put("querator.url", parts[0]);
    properties.put("querator.queue", parts[1]);
    properties.put("querator.queues." + parts[1] + ".keep", "0s");
    var context = new AnnotationConfigApplicationContext();
    context
        .getEnvironment()
        .getPropertySources()
        .addFirst(new MapPropertySource("benchmark", properties));
    context.register(QueratorAutoConfiguration.class);
    context.registerBean(Handler.class, () -> new Handler(handler));
    context.refresh();
    return context;
  }

  /// The node belongs to a [QueratorSide].
  @Override
  public void close() {}
}
