import io.querator.client.QueratorClient;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.work.Item;
import io.querator.client.work.NewItem;
import io.querator.client.work.Producer;
import io.querator.client.work.Results;
import io.querator.client.work.Worker;
import java.net.URI;
import java.time.Duration;

/** Starts a report, prints its progress, and waits for the result. */
public class Report {
  static void report(Item<Integer> item) throws InterruptedException {
    for (int quarter = 1; quarter <= 4; quarter++) {
      item.progress(quarter + "/4");
      Thread.sleep(1000);
    }
    item.setResult("/reports/" + item.payload() + ".pdf");
  }

  public static void main(String[] arguments) throws Exception {
    URI url = URI.create(System.getenv().getOrDefault("QUERATOR_URL", "http://localhost:2319"));
    try (QueratorClient client = QueratorClient.to(url)) {
      client.putQueue(QueuesPutRequest.newBuilder().setQueueName("java-reports").setKeep("24h").build());
      Worker.Builder builder = Worker.builder(client, "java-reports");
      try (Worker worker = builder.handle(Integer.class, Report::report).build().start();
          Producer reports = Producer.to(client, "java-reports")) {
        String id = reports.produce(NewItem.json(2026)).id();
        Results results = new Results(client, "java-reports");
        System.out.println(results.await(id, String.class, Duration.ofMinutes(1), System.out::println));
      }
    }
  }
}
