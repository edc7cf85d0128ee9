package io.querator.api.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.message.Subscription;
import io.querator.client.message.SubscriptionsListResponse;
import io.querator.storage.state.SubscriptionCursor;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SubscriptionFieldsTest {
  private static final long ID = 7;

  /// Lists a subscription that has copied and missed `counts[i]` items in partition `i`.
  private static Subscription listed(long... counts) {
    var stored =
        new io.querator.storage.catalog.Subscription(
            ID, "mail", "mail", 1, List.of(), null, null, true);
    return SubscriptionFields.sum(
        "events",
        stored,
        Arrays.stream(counts).mapToObj(SubscriptionFieldsTest::partition).toList());
  }

  private static SubscriptionsListResponse partition(long count) {
    var cursor = new SubscriptionCursor(ID, 0, 0, count, count, 0, false, null, List.of(), null);
    return SubscriptionsListResponse.newBuilder()
        .addItems(SubscriptionFields.ofCursor(SubscriptionCursor.decode(cursor.encode()), 0))
        .build();
  }

  @Test
  void countsStopAtTheLargestNumberOfTheApi() {
    assertThat(listed(2_000_000_000, 5).getCopied()).isEqualTo(2_000_000_005);
    assertThat(List.of(listed(5_000_000_000L), listed(2_000_000_000, 2_000_000_000)))
        .flatMap(Subscription::getCopied, Subscription::getMissed)
        .containsOnly(Integer.MAX_VALUE);
  }
}
