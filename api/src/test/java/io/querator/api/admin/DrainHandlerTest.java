package io.querator.api.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.cluster.Member;
import io.querator.cluster.NodeId;
import io.querator.cluster.OwnershipView;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DrainHandlerTest {
  private static final NodeId LAST = new NodeId("last");
  private static final NodeId DRAINED = new NodeId("drained");
  private static final NodeId OTHER = new NodeId("other");

  @Test
  void doesNotCountAnUnreachableNodeAsActive() {
    List<Member> members =
        Stream.of(DRAINED, LAST, OTHER)
            .map(id -> new Member(id, UUID.randomUUID(), "api", "peer", true, 0, 9, "1", 0, 1))
            .toList();
    OwnershipView view =
        new OwnershipView(1, 1, 1, 0, null, members, List.of(DRAINED), List.of(), 0, List.of());

    assertThat(DrainHandler.isLastActive(LAST, view, _ -> false)).isFalse();
    assertThat(DrainHandler.isLastActive(LAST, view, OTHER::equals)).isTrue();
  }
}
