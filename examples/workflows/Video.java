import io.querator.client.QueratorClient;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.work.Item;
import io.querator.client.work.NewItem;
import io.querator.client.work.Producer;
import io.querator.client.work.Reject;
import io.querator.client.work.Results;
import io.querator.client.work.Worker;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/** Transcodes a thousand segments in parallel, and then joins them in order. */
public class Video {
  static void video(Item<String> item) {
    if (item.step() == 0) {
      item.split(IntStream.range(0, 1000).mapToObj(n -> NewItem.json(n).kind("segment")).toList());
    } else if (item.parts().ok()) {
      List<String> files = item.parts().stream().map(part -> part.result(String.class)).toList();
      item.setResult("%s: %d segments, %s to %s".formatted(item.payload(), files.size(), files.get(0), files.get(999)));
    } else {
      throw new Reject(item.parts().failed() + " segments failed");
    }
  }

  public static void main(String[] arguments) throws Exception {
    URI url = URI.create(System.getenv().getOrDefault("QUERATOR_URL", "http://localhost:2319"));
    try (QueratorClient client = QueratorClient.to(url)) {
      client.putQueue(QueuesPutRequest.newBuilder().setQueueName("java-videos").setKeep("1h").build());
      Worker.Builder builder =
          Worker.builder(client, "java-videos")
              .handle("video", String.class, Video::video)
              .handle("segment", Integer.class, item -> item.setResult(item.payload() + ".ts"))
              .concurrency(50);
      try (Worker worker = builder.build().start();
          Producer videos = Producer.to(client, "java-videos")) {
        String id = videos.produce(NewItem.json("holiday").kind("video")).id();
        System.out.println(new Results(client, "java-videos").await(id, String.class, Duration.ofMinutes(1)));
      }
    }
  }
}
