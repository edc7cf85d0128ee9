package io.querator.api;

import com.google.protobuf.ByteString;
import io.querator.api.codec.JsonText;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueLeaseResponse;

/// The field in which leased items have their payload, as `payload_as` names it.
enum PayloadForm {
  BYTES,
  UTF8,
  JSON;

  static PayloadForm of(String payloadAs) {
    return switch (payloadAs) {
      case "", "bytes" -> BYTES;
      case "utf8" -> UTF8;
      case "json" -> JSON;
      default -> throw Refusals.invalid("payload_as is invalid; must be 'bytes', 'utf8' or 'json'");
    };
  }

  /// Moves each payload that has this form from `bytes` to the form's field.
  QueueLeaseResponse applyTo(QueueLeaseResponse response) {
    if (this == BYTES) {
      return response;
    }
    QueueLeaseResponse.Builder copy = response.toBuilder();
    for (QueueLeaseItem.Builder item : copy.getItemsBuilderList()) {
      ByteString payload = item.getBytes();
      if (this == UTF8 && payload.isValidUtf8()) {
        item.clearBytes().setUtf8Bytes(payload);
      } else if (this == JSON && JsonText.isValue(payload)) {
        item.clearBytes().setJsonBytes(payload);
      }
    }
    return copy.build();
  }
}
