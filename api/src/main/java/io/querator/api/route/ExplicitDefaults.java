package io.querator.api.route;

import com.google.protobuf.Message;
import io.querator.client.message.QueueCompleteRequest;
import io.querator.client.message.QueueDone;
import io.querator.client.message.QueueNextRequest;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceItemOrBuilder;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.StorageItemsRunRequest;
import java.util.List;

/// Previous release: its nodes take an absent `protect_started` or `protect_joins` for false, so a
/// forwarded request states the default. Neither field is part of a request's stored hash.
final class ExplicitDefaults {
  private ExplicitDefaults() {}

  /// Returns the same instance if the request needs no change, so that its body can be reused.
  static Message addTo(Message request) {
    return switch (request) {
      case QueueProduceRequest produce when relyOnDefault(produce.getItemsList()) -> {
        QueueProduceRequest.Builder copy = produce.toBuilder();
        copy.getItemsBuilderList().forEach(ExplicitDefaults::protect);
        yield copy.build();
      }
      case QueueCompleteRequest complete when followUpsRelyOnDefault(complete.getDoneList()) -> {
        QueueCompleteRequest.Builder copy = complete.toBuilder();
        copy.getDoneBuilderList().forEach(ExplicitDefaults::protectFollowUps);
        yield copy.build();
      }
      case QueueNextRequest next when followUpsRelyOnDefault(next.getDoneList()) -> {
        QueueNextRequest.Builder copy = next.toBuilder();
        copy.getDoneBuilderList().forEach(ExplicitDefaults::protectFollowUps);
        yield copy.build();
      }
      case StorageItemsRunRequest run when !run.hasProtectJoins() ->
          run.toBuilder().setProtectJoins(true).build();
      default -> request;
    };
  }

  private static boolean followUpsRelyOnDefault(List<QueueDone> done) {
    return done.stream().anyMatch(one -> relyOnDefault(one.getThenList()));
  }

  private static boolean relyOnDefault(List<QueueProduceItem> items) {
    return items.stream().anyMatch(ExplicitDefaults::reliesOnDefault);
  }

  private static boolean reliesOnDefault(QueueProduceItemOrBuilder item) {
    return !item.hasProtectStarted()
        && (item.getReplace() || !item.getUnique().isEmpty() || !item.getUniqueKey().isEmpty());
  }

  private static void protectFollowUps(QueueDone.Builder done) {
    done.getThenBuilderList().forEach(ExplicitDefaults::protect);
  }

  private static void protect(QueueProduceItem.Builder item) {
    if (reliesOnDefault(item)) {
      item.setProtectStarted(true);
    }
  }
}
