package io.querator.service.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.cluster.NodeId;
import io.querator.queue.ItemId;
import io.querator.queue.LeaseCommand.GiveBack;
import io.querator.service.lease.RemoteLeaseLog.Told;
import io.querator.storage.PartitionKey;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class RemoteLeaseLogTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");

  private final RemoteLeaseLog leases = new RemoteLeaseLog();

  private static Told lease(int items) {
    ItemId id = new ItemId(1, new PartitionKey(1), 1);
    return new Told("q", new GiveBack(Collections.nCopies(items, id), 5, 7));
  }

  @Test
  void givesALeaseThatIsWithdrawnOnce() {
    Told lease = lease(3);

    assertThat(leases.tell(A, 1, lease)).isTrue();

    assertThat(leases.withdraw(B, 1)).isNull();
    assertThat(leases.withdraw(A, 1)).isEqualTo(lease);
    assertThat(leases.withdraw(A, 1)).isNull();
  }

  @Test
  void refusesALeaseThatWasWithdrawnBeforeItWasThere() {
    assertThat(leases.withdraw(A, 1)).isNull();
    assertThat(leases.withdraw(A, 1)).isNull();

    assertThat(leases.tell(A, 1, lease(1))).isFalse();
  }

  @Test
  void keepsALostLeaseWhileAnyNumberOfLaterOnesAreAnswered() {
    leases.tell(A, 0, lease(1));
    for (long i = 1; i <= 200; i++) {
      leases.tell(A, i, lease(1_000));
      leases.forget(A, List.of(i));
    }

    assertThat(leases.withdraw(A, 0)).isNotNull();
  }

  @Test
  void forgetsTheOldest() {
    for (int i = 0; i <= 100; i++) {
      leases.tell(A, i, lease(1_000));
    }

    assertThat(leases.withdraw(A, 1)).isNotNull();
    assertThat(leases.withdraw(A, 0)).isNull();
  }
}
