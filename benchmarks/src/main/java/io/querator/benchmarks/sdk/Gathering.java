package io.querator.benchmarks.sdk;

import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.work.NewItem;
import io.querator.client.work.Producer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Threads each produce one item and wait for its answer: by single calls, and through a shared
/// [Producer], in turn.
final class Gathering {
  private static final int WARM_UP_ROUNDS = 8;
  private static final int ROUNDS = 5;

  /// Items a second.
  private record Round(double single, double gathered) {}

  private Gathering() {}

  static void main() {
    List<Round> rounds = new ArrayList<>();
    try (Trial trial = new Trial();
        Producer producer = Producer.to(trial.client, trial.queue)) {
      QueueProduceRequest request =
          QueueProduceRequest.newBuilder()
              .setQueueName(trial.queue)
              .addItems(QueueProduceItem.newBuilder().setUtf8(Trial.PAYLOAD))
              .build();
      for (int round = 0; round < WARM_UP_ROUNDS + ROUNDS; round++) {
        rounds.add(
            new Round(
                rate(trial, () -> trial.client.produceWithIds(request)),
                rate(trial, () -> producer.produce(NewItem.text(Trial.PAYLOAD)))));
      }
    }
    rounds.subList(0, WARM_UP_ROUNDS).clear();
    System.out.printf(
        "single calls %s, SDK %s items/s; %s times%n",
        Trial.spread(rounds.stream().mapToDouble(Round::single), "%,.0f"),
        Trial.spread(rounds.stream().mapToDouble(Round::gathered), "%,.0f"),
        Trial.spread(
            rounds.stream().mapToDouble(round -> round.gathered() / round.single()), "%.1f"));
  }

  private static double rate(Trial trial, Runnable produce) {
    long begunNanos = System.nanoTime();
    return trial.repeat(produce, Duration.ofSeconds(1)) * 1e9 / (System.nanoTime() - begunNanos);
  }
}
