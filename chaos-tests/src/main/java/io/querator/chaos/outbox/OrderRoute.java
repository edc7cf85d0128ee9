package io.querator.chaos.outbox;

import java.util.List;
import java.util.stream.IntStream;

/// How the jobs of orders travel from the application to their consumers.
///
/// @param pgpool whether the application has its own PostgreSQL, which the nodes reach through
///   Pgpool-II
/// @param topic whether the jobs go to a topic with pushed subscribers, instead of a queue with
///   workers
/// @param subscribers if not 0, the jobs go to a topic that copies them to this many queues with
///   workers
public record OrderRoute(boolean pgpool, boolean topic, int subscribers) {
  public static final OrderRoute DIRECT = new OrderRoute(false, false, 0);

  /// The queues whose workers must each get the job of every committed order.
  List<String> workedQueues() {
    if (subscribers > 0) {
      return IntStream.rangeClosed(1, subscribers).mapToObj(i -> Order.QUEUE + "-" + i).toList();
    }
    return topic ? List.of() : List.of(Order.QUEUE);
  }
}
