package io.querator.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.Owners.Partition;
import io.querator.client.Owners.Route;
import io.querator.client.message.QueueCompleteRequest;
import io.querator.client.message.QueueDone;
import io.querator.client.message.QueueExtendRequest;
import io.querator.client.message.QueueLeaseRequest;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueueNextRequest;
import io.querator.client.message.QueueReleaseRequest;
import io.querator.client.message.QueueRetryItem;
import io.querator.client.message.QueueRetryRequest;
import io.querator.client.message.Reply;
import java.net.URI;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OwnersTest {
  private static final Partition PARTITION = new Partition("q", 2);
  private static final Reply DONE = Reply.getDefaultInstance();

  private final Endpoints endpoints =
      new Endpoints(Stream.of("http://a", "http://b").map(URI::create).toList(), () -> 0);
  private final Owners owners = new Owners(endpoints);

  @Test
  void routesTheCallsThatNameLeasedItems() {
    QueueNextRequest next = QueueNextRequest.newBuilder().setQueueName("q").setPartition(2).build();

    assertThat(
            List.of(
                QueueCompleteRequest.newBuilder().setQueueName("q").setPartition(2).build(),
                QueueRetryRequest.newBuilder().setQueueName("q").setPartition(2).build(),
                QueueExtendRequest.newBuilder().setQueueName("q").setPartition(2).build(),
                QueueReleaseRequest.newBuilder().setQueueName("q").setPartition(2).build(),
                next.toBuilder().addIds("id").build(),
                next.toBuilder().addDone(QueueDone.getDefaultInstance()).build(),
                next.toBuilder().addFailed(QueueRetryItem.getDefaultInstance()).build()))
        .allSatisfy(request -> assertThat(Owners.partitionOf(request)).isEqualTo(PARTITION));
    assertThat(Owners.partitionOf(next)).isNull();
    assertThat(Owners.partitionOf(QueueLeaseRequest.getDefaultInstance())).isNull();
  }

  @Test
  void keepsTheRouteThatReachedTheOwner() {
    Route route = routeTo("x");

    assertThat(route.key()).isNotEmpty();
    assertThat(owners.route(PARTITION)).isSameAs(route);
    assertThat(owners.route(new Partition("other", 2)).key()).isEmpty();
  }

  @Test
  void givesARouteToTheNodeThatItReachesNow() {
    Route route = routeTo("x");

    owners.answered(PARTITION, route, DONE, new Placement("y", "x"));

    assertThat(owners.route(PARTITION)).isNotSameAs(route);
    leased(PARTITION, "y");
    assertThat(owners.route(PARTITION)).isSameAs(route);
  }

  @Test
  void forgetsARouteThatFailed() {
    Route route = routeTo("x");

    owners.failed(PARTITION, route);

    assertThat(owners.route(PARTITION).key()).isEmpty();
    leased(PARTITION, "x");
    assertThat(owners.route(PARTITION)).isNotSameAs(route);
  }

  @Test
  void avoidsAnOwnerThatAnotherCallCouldNotReach() {
    Route route = routeTo("x");

    endpoints.unreachable(route.endpoint());

    assertThat(owners.route(PARTITION).endpoint()).isNotEqualTo(route.endpoint());
  }

  @Test
  void remembersALimitedNumberOfPartitions() {
    routeTo("x");

    for (int i = 0; i < Owners.PARTITIONS_MAX; i++) {
      leased(new Partition("other", i), "x");
    }

    assertThat(owners.route(PARTITION).key()).isEmpty();
  }

  @Test
  void remembersALimitedNumberOfNodes() {
    Route route = routeTo("x");

    for (int i = 0; i < Owners.NODES_MAX; i++) {
      owners.answered(
          null, new Route(route.endpoint(), "key" + i), DONE, new Placement("n" + i, ""));
    }

    assertThat(owners.route(PARTITION)).isNotSameAs(route);
  }

  @Test
  void ignoresAnIdThatIsTooLong() {
    leased(PARTITION, "x".repeat(65));

    assertThat(owners.route(PARTITION).key()).isEmpty();
  }

  private Route routeTo(String owner) {
    leased(PARTITION, owner);
    Route route = owners.route(PARTITION);
    owners.answered(PARTITION, route, DONE, new Placement(owner, owner));
    return route;
  }

  private void leased(Partition partition, String owner) {
    QueueLeaseResponse answer =
        QueueLeaseResponse.newBuilder()
            .setQueueName(partition.queue())
            .setPartition(partition.index())
            .build();
    owners.answered(null, owners.route(null), answer, new Placement("any", owner));
  }
}
