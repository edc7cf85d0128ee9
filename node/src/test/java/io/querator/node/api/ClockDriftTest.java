package io.querator.node.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.time.NodeClock;
import java.time.Duration;
import java.time.InstantSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A node whose system clock is ahead of its calendar time, but by too little to count as a jump.
final class ClockDriftTest {
  private static final InstantSource SYSTEM = InstantSource.system();

  @AutoClose
  private final TestNode node =
      new TestNode(new NodeClock(InstantSource.offset(SYSTEM, Duration.ofMillis(-1_500)), SYSTEM));

  @BeforeEach
  void produce() {
    node.post("/v1/queues.put", "{'queue_name':'mail'}");
    assertThat(node.produce("mail-dead", "new").status()).isEqualTo(200);
  }

  @Test
  void aSearchByAgeFindsAnItemThatWasJustProduced() {
    TestNode.Answer found =
        node.post("/v1/storage/items.search", "{'queue_name':'mail-dead','older_than':'1us'}");

    assertThat(found.body().path("items")).as("%s", found.body()).hasSize(1);
  }

  @Test
  void aRedriveMovesAnItemThatWasJustProduced() {
    assertThat(node.post("/v1/queue.redrive", "{'dead_queue':'mail-dead','to':'mail'}").status())
        .isEqualTo(200);

    assertThat(node.lease("mail", 1, "30s").body().path("items")).hasSize(1);
  }
}
