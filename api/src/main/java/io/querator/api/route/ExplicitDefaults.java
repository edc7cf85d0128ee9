package io.querator.api.route;

import com.google.protobuf.Message;
import io.querator.api.field.RequestTimeout;
import io.querator.client.GoDuration;
import io.querator.client.Limits;
import io.querator.client.message.QueueCompleteRequest;
import io.querator.client.message.QueueDone;
import io.querator.client.message.QueueNextRequest;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceItemOrBuilder;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.QueueRetryRequest;
import io.querator.client.message.StorageItemsRunRequest;
import java.util.List;

/// Previous release: its nodes take an absent `protect_started` or `protect_joins` for false, so a
/// forwarded request states the default. Neither field is part of a request's stored hash. They
/// also require a complete's `request_timeout`, and do not know a retry's.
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
      case QueueCompleteRequest complete
          when RequestTimeout.parse(complete.getRequestTimeout()).isZero() ->
          addTo(
              complete.toBuilder()
                  .setRequestTimeout(GoDuration.format(Limits.WORKER_TIMEOUT_DEFAULT))
                  .build());
      // The copy is sent as Protobuf, in which those nodes skip the field instead of refusing it.
      case QueueRetryRequest retry when !retry.getRequestTimeout().isEmpty() ->
          retry.toBuilder().build();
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
