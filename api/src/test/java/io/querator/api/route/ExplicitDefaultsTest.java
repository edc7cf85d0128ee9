package io.querator.api.route;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.querator.client.message.QueueCompleteRequest;
import io.querator.client.message.QueueDone;
import io.querator.client.message.QueueNextRequest;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.StorageItemsRunRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Previous release: only its nodes need the defaults in a forwarded request.
final class ExplicitDefaultsTest {
  private static final QueueProduceItem PLAIN = QueueProduceItem.getDefaultInstance();
  private static final QueueProduceItem KEYED = PLAIN.toBuilder().setUniqueKey("k").build();
  private static final QueueProduceItem ON = KEYED.toBuilder().setProtectStarted(true).build();
  private static final QueueProduceItem OFF = KEYED.toBuilder().setProtectStarted(false).build();

  private static List<Message> requestsWith(QueueProduceItem... items) {
    QueueDone done = QueueDone.newBuilder().addAllThen(List.of(items)).build();
    return List.of(
        QueueProduceRequest.newBuilder().addAllItems(List.of(items)).build(),
        QueueCompleteRequest.newBuilder().setRequestTimeout("5s").addDone(done).build(),
        QueueNextRequest.newBuilder().addDone(done).build());
  }

  @Test
  void protectsStartedJobsFromUniqueItemsThatDoNotOptOut() {
    assertThat(requestsWith(PLAIN, KEYED, OFF))
        .map(ExplicitDefaults::addTo)
        .isEqualTo(requestsWith(PLAIN, ON, OFF));
  }

  @Test
  void copiesNoRequestThatNeedsNoChange() {
    assertThat(requestsWith(PLAIN, ON, OFF))
        .allSatisfy(request -> assertThat(ExplicitDefaults.addTo(request)).isSameAs(request));
  }

  @Test
  void protectsJoinsUnlessTheRequestOptsOut() {
    StorageItemsRunRequest absent = StorageItemsRunRequest.getDefaultInstance();
    StorageItemsRunRequest off = absent.toBuilder().setProtectJoins(false).build();

    assertThat(ExplicitDefaults.addTo(absent))
        .isEqualTo(absent.toBuilder().setProtectJoins(true).build());
    assertThat(ExplicitDefaults.addTo(off)).isEqualTo(off);
  }
}
