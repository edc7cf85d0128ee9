import io.querator.client.QueratorClient;
import io.querator.client.work.NewItem;
import io.querator.client.work.Producer;
import io.querator.client.work.Summary;
import io.querator.client.work.Worker;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/// Passes 200 numbers through two queues with one worker.
class Pipeline {
  record Step(int number) {}

  public static void main(String[] arguments) {
    AtomicInteger sum = new AtomicInteger();
    AtomicInteger running = new AtomicInteger();
    AtomicInteger most = new AtomicInteger();
    CountDownLatch allSlotsUsed = new CountDownLatch(4);
    try (QueratorClient client = QueratorClient.to(URI.create(arguments[0]));
        Producer first = Producer.to(client, arguments[1]);
        Producer second = Producer.to(client, arguments[2])) {
      client.updateQueue(arguments[1], queue -> queue.setLeaseTimeout("5m"));
      first.produceAll(IntStream.range(0, 200).mapToObj(i -> NewItem.json(new Step(i))).toList());

      Summary summary =
          Worker.builder(client, List.of(arguments[1], arguments[2]))
              .concurrency(4)
              .maxRuntime(Duration.ofSeconds(5))
              .stopWhenEmpty()
              .use((item, next) -> {
                most.accumulateAndGet(running.incrementAndGet(), Math::max);
                try {
                  allSlotsUsed.countDown();
                  allSlotsUsed.await();
                  next.proceed();
                } finally {
                  running.decrementAndGet();
                }
              })
              .handleQueue(
                  arguments[1],
                  Step.class,
                  item -> {
                    if (item.payload().number() == 100 && item.attempts() == 1) {
                      // Only the interrupt after maxRuntime ends this.
                      new CountDownLatch(1).await();
                    }
                    second.produce(NewItem.text(Integer.toString(item.payload().number())));
                  })
              .handle(String.class, item -> sum.addAndGet(Integer.parseInt(item.payload())))
              .build()
              .run();

      System.out.printf(
          "completed %d, retried %d, sum %s, at most %s at once%n",
          summary.completed(), summary.retried(), sum, most);
    }
  }
}
