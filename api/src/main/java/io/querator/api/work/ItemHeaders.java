package io.querator.api.work;

import io.querator.api.Refusals;
import io.querator.api.Texts;
import io.querator.api.TraceParent;
import io.querator.client.Limits;
import io.querator.client.Text;
import io.querator.client.message.QueueProduceItem;
import io.querator.storage.item.ItemExtra;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Encodes the [ItemExtra] of the items of one request: their [ItemFields] and their headers. Items
/// without a [TraceParent] header get that of the request.
public final class ItemHeaders {
  private static final Pattern NAME = Pattern.compile("[a-z0-9-]{1,64}");

  private final String trace;

  /// The encoding that is shared by all items that have no headers and no other extra fields.
  private final byte @Nullable [] common;

  /// @param trace the request's `traceparent`, or empty if it has none
  public ItemHeaders(String trace) {
    this.trace = trace;
    common = trace.isEmpty() ? null : ItemExtra.of(Map.of(TraceParent.NAME, trace)).encode();
  }

  /// @return an encoded [ItemExtra], or null if there is nothing to store
  public byte @Nullable [] extra(QueueProduceItem item) {
    ItemExtra fields = ItemFields.of(item);
    Map<String, String> given = item.getHeadersMap();
    boolean plain = fields.equals(ItemExtra.NONE);
    if (given.isEmpty() && plain) {
      return common;
    }
    if (plain && common != null && given.size() == 1 && trace.equals(given.get(TraceParent.NAME))) {
      // This case is common, because the SDKs give every item the request's trace header.
      return common;
    }
    check(given);
    if (trace.isEmpty() || given.containsKey(TraceParent.NAME)) {
      return fields.withHeaders(given).encode();
    }
    Map<String, String> headers = new HashMap<>(given);
    headers.put(TraceParent.NAME, trace);
    return fields.withHeaders(headers).encode();
  }

  private static void check(Map<String, String> headers) {
    int bytes = 0;
    for (Map.Entry<String, String> header : headers.entrySet()) {
      if (!NAME.matcher(header.getKey()).matches()) {
        throw Refusals.invalid(
            "headers is invalid; names have 1 to 64 characters of a-z, 0-9 and '-', not '"
                + header.getKey()
                + "'");
      }
      Texts.checkNoNul("headers", header.getValue());
      bytes += header.getKey().length() + Text.utf8Bytes(header.getValue());
    }
    if (bytes > Limits.ITEM_HEADERS_BYTES_MAX) {
      throw Refusals.invalid("headers is invalid; cannot be greater than '4096' bytes");
    }
  }

  /// Validates the headers of an imported item. A produce may have added a [TraceParent] to headers
  /// that were already at their limit, so that header is checked separately.
  static void checkExported(Map<String, String> headers) {
    Map<String, String> others = new HashMap<>(headers);
    String trace = others.remove(TraceParent.NAME);
    check(others);
    if (trace != null) {
      check(Map.of(TraceParent.NAME, trace));
    }
  }
}
