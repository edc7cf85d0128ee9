package io.querator.chaos.overload;

import io.querator.client.QueratorClient;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.message.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The queues of an overload run.
final class Queues {
  /// These queues get most of the traffic. They have one to three partitions, and half of them keep
  /// their completed items.
  static final List<String> BUSY = names("busy", 6);

  /// These queues hold large items for the whole run, so that readers always find some.
  static final List<String> STOCKED = names("stocked", 3);

  /// These queues push large items to a receiver that hangs.
  static final List<String> HANGING = names("hanging", 6);

  static final List<String> SUBSCRIBERS = BUSY.subList(0, 3);
  static final String TOPIC = "topic";
  static final String DEAD = "dead";
  static final String SAGAS = "sagas";

  /// This queue is cleared during the run, so its items are not in the ledger.
  static final String SCRATCH = "scratch";

  static final String QUIET = "quiet";
  static final String QUIET_PUSHED = "quiet-pushed";

  private final List<QueuesPutRequest.Builder> definitions = new ArrayList<>();
  private final List<String> plain;

  /// @param count the number of all queues
  Queues(int count) {
    Stream.of(List.of(DEAD, SCRATCH, QUIET, QUIET_PUSHED), HANGING)
        .flatMap(List::stream)
        .map(Api::queue)
        .forEach(definitions::add);
    STOCKED.forEach(name -> definitions.add(Api.queue(name).setKeep("1m")));
    for (int i = 0; i < BUSY.size(); i++) {
      var busy = Api.queue(BUSY.get(i)).setDeadQueue(DEAD).setRequestedPartitions(1 + i % 3);
      definitions.add(i % 2 == 0 ? busy.setKeep("1m") : busy);
    }
    definitions.add(
        QueuesPutRequest.newBuilder().setQueueName(TOPIC).setTopic(true).setKeep("15m"));
    definitions.add(Api.queue(SAGAS).setKeep("10s").setLeaseTimeout("5m"));
    plain = names("plain", count - definitions.size());
    plain.stream().map(Api::queue).forEach(definitions::add);
  }

  static List<String> names(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> prefix + "-" + i).toList();
  }

  /// The many queues that get an item only now and then.
  List<String> plain() {
    return plain;
  }

  /// The first 100 plain queues. PostgreSQL vacuums a queue's table only after about 20 MB have
  /// been deleted, so large items in all queues would fill the disk.
  List<String> forLargeItems() {
    return plain.subList(0, Math.min(100, plain.size()));
  }

  void create(QueratorClient client) {
    definitions.forEach(definition -> client.putQueue(definition.build()));
    for (String subscriber : SUBSCRIBERS) {
      client.subscribe(Subscription.newBuilder().setQueueName(TOPIC).setTo(subscriber).build());
    }
  }
}
