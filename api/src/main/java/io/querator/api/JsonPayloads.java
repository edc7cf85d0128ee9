package io.querator.api;

import com.google.protobuf.Message;
import io.querator.client.message.PlannedPut;
import io.querator.client.message.QueueCompleteRequest;
import io.querator.client.message.QueueDone;
import io.querator.client.message.QueueNextRequest;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.QueueSplitRequest;
import io.querator.client.message.QueuesPlanRequest;
import io.querator.client.message.Schedule;
import io.querator.client.message.StorageItem;
import io.querator.client.message.StorageItemsImportRequest;
import java.util.List;

/// Turns the `json` of the items in a request into an ordinary payload with the SDKs' encoding.
final class JsonPayloads {
  private static final String ENCODING = "json";

  private JsonPayloads() {}

  /// Returns the same instance if no item has `json`.
  static Message expand(Message request) {
    return switch (request) {
      case QueueProduceRequest produce when anyHasJson(produce.getItemsList()) -> {
        QueueProduceRequest.Builder copy = produce.toBuilder();
        copy.getItemsBuilderList().forEach(JsonPayloads::expandItem);
        yield copy.build();
      }
      case QueueSplitRequest split when anyHasJson(split.getPartsList()) -> {
        QueueSplitRequest.Builder copy = split.toBuilder();
        copy.getPartsBuilderList().forEach(JsonPayloads::expandItem);
        yield copy.build();
      }
      case QueueCompleteRequest complete when anyFollowUpHasJson(complete.getDoneList()) -> {
        QueueCompleteRequest.Builder copy = complete.toBuilder();
        copy.getDoneBuilderList().forEach(JsonPayloads::expandFollowUps);
        yield copy.build();
      }
      case QueueNextRequest next when anyFollowUpHasJson(next.getDoneList()) -> {
        QueueNextRequest.Builder copy = next.toBuilder();
        copy.getDoneBuilderList().forEach(JsonPayloads::expandFollowUps);
        yield copy.build();
      }
      case Schedule schedule when schedule.getItem().hasJson() -> {
        Schedule.Builder copy = schedule.toBuilder();
        expandItem(copy.getItemBuilder());
        yield copy.build();
      }
      case QueuesPlanRequest plan -> {
        QueuesPlanRequest.Builder copy = plan.toBuilder();
        for (PlannedPut.Builder put : copy.getPutsBuilderList()) {
          if (put.getSchedule().getItem().hasJson()) {
            expandItem(put.getScheduleBuilder().getItemBuilder());
          }
        }
        yield copy.build();
      }
      case StorageItemsImportRequest imports
          when imports.getItemsList().stream().anyMatch(StorageItem::hasJson) -> {
        StorageItemsImportRequest.Builder copy = imports.toBuilder();
        copy.getItemsBuilderList().forEach(JsonPayloads::expandImported);
        yield copy.build();
      }
      default -> request;
    };
  }

  private static boolean anyFollowUpHasJson(List<QueueDone> done) {
    return !done.isEmpty() && done.stream().anyMatch(one -> anyHasJson(one.getThenList()));
  }

  private static boolean anyHasJson(List<QueueProduceItem> items) {
    return items.stream().anyMatch(QueueProduceItem::hasJson);
  }

  private static void expandFollowUps(QueueDone.Builder done) {
    done.getThenBuilderList().forEach(JsonPayloads::expandItem);
  }

  private static void expandItem(QueueProduceItem.Builder item) {
    if (!item.hasJson()) {
      return;
    }
    if (item.getUtf8().isEmpty() && item.getBytes().isEmpty()) {
      item.setUtf8(item.getJson()).setEncoding(encoding(item.getEncoding()));
    } else {
      checkNull(item.getJson(), item.getUtf8().isEmpty() ? "bytes" : "utf8");
    }
    item.clearJson();
  }

  private static void expandImported(StorageItem.Builder item) {
    if (!item.hasJson()) {
      return;
    }
    if (item.getPayload().isEmpty()) {
      item.setPayload(item.getJsonBytes()).setEncoding(encoding(item.getEncoding()));
    } else {
      checkNull(item.getJson(), "payload");
    }
    item.clearJson();
  }

  private static String encoding(String given) {
    return given.isEmpty() ? ENCODING : given;
  }

  /// Some serializers write `null` for every field that is not set.
  private static void checkNull(String json, String otherField) {
    if (!json.equals("null")) {
      throw Refusals.invalid(
          "item is invalid; give the payload in either 'json' or '" + otherField + "'");
    }
  }
}
