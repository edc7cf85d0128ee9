package io.querator.api.work;

import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.api.field.ItemFlows;
import io.querator.client.Limits;
import io.querator.client.Text;
import io.querator.client.message.ItemAttribute;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.queue.AddCommand.RequestKey;
import io.querator.storage.item.Subqueue;
import io.querator.storage.state.IdempotencyRecord;
import io.querator.storage.state.KeyHash;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Comparator;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Reads the idempotency key of a produce request, from the `Idempotency-Key` header or the
/// `idempotency_key` field.
public final class IdempotencyKey {
  private static final String REUSED =
      "idempotency key is invalid; it has been used for a request with other items";

  private IdempotencyKey() {}

  /// Returns the hashes of the key and of the request's items, or null if the request has no key.
  ///
  /// @throws ReplyException if the key is invalid
  static @Nullable RequestKey of(QueueProduceRequest request, @Nullable String header) {
    String field = request.getIdempotencyKey();
    if (header == null && field.isEmpty()) {
      return null;
    }
    String key = header == null ? field : header;
    if (Text.isBlank(key)) {
      throw Refusals.invalid("idempotency key is invalid; cannot be blank");
    }
    if (!field.isEmpty() && !field.equals(key)) {
      throw Refusals.invalid(
          "idempotency key is invalid; the header 'Idempotency-Key' and the field 'idempotency_key' differ");
    }
    if (Text.utf8Bytes(key) > Limits.IDEMPOTENCY_KEY_BYTES_MAX) {
      throw Refusals.invalid("idempotency key is invalid; cannot be greater than '256' bytes");
    }
    return new RequestKey(IdempotencyRecord.hash(key), content(request));
  }

  static ReplyException reused() {
    return Refusals.invalid(REUSED);
  }

  /// Whether a produce was refused because its key has already added other items.
  public static boolean isReused(ReplyException refusal) {
    return refusal.text().equals(REUSED);
  }

  /// Hashes the items in a way that does not depend on whether the request was JSON or Protobuf.
  private static KeyHash content(QueueProduceRequest request) {
    MessageDigest digest = KeyHash.sha256();
    for (QueueProduceItem item : request.getItemsList()) {
      add(digest, item.getKind().getBytes(StandardCharsets.UTF_8));
      add(digest, item.getReference().getBytes(StandardCharsets.UTF_8));
      add(digest, item.getEncoding().getBytes(StandardCharsets.UTF_8));
      ByteBuffer time = ByteBuffer.allocate(Long.BYTES + Integer.BYTES + 1);
      time.put((byte) (item.hasEnqueueAt() ? 1 : 0));
      time.putLong(item.getEnqueueAt().getSeconds());
      time.putInt(item.getEnqueueAt().getNanos());
      digest.update(time.array());
      add(digest, ProduceHandler.payload(item));
      addOptional(digest, item);
    }
    return KeyHash.of(digest.digest());
  }

  /// Adds the optional fields. They only count if they are set, so that a new field changes no
  /// stored hash. `protect_started` is not part of the stored hashes.
  private static void addOptional(MessageDigest digest, QueueProduceItem item) {
    if (!item.getDelay().isEmpty()) {
      add(digest, item.getDelay().getBytes(StandardCharsets.UTF_8));
    }
    if (item.hasPriority() && item.getPriority() != Subqueue.PRIORITY_NORMAL) {
      add(digest, new byte[] {(byte) item.getPriority()});
    }
    if (ItemFlows.isKeyed(item)) {
      // The leading NUL makes this unambiguous: no field contains a NUL, and no header begins with
      // one.
      String flow =
          String.join(
              "\0",
              "",
              item.getTenant(),
              item.getGroup(),
              item.getUnique(),
              String.valueOf(item.getReplace()),
              item.getMaxDelay());
      add(digest, flow.getBytes(StandardCharsets.UTF_8));
    }
    if (!item.getUniqueKey().isEmpty()) {
      add(digest, ('\0' + item.getUniqueKey()).getBytes(StandardCharsets.UTF_8));
    }
    if (!item.getAlias().isEmpty()) {
      add(digest, ("\0alias\0" + item.getAlias()).getBytes(StandardCharsets.UTF_8));
    }
    addAttributes(digest, item);
    new TreeMap<>(item.getHeadersMap())
        .forEach(
            (name, value) -> add(digest, (name + '\0' + value).getBytes(StandardCharsets.UTF_8)));
  }

  private static void addAttributes(MessageDigest digest, QueueProduceItem item) {
    if (item.getAttributesCount() == 0
        && item.getTraceHeader().isEmpty()
        && item.getDeduplicationId().isEmpty()
        && item.getUniqueScope().isEmpty()) {
      return;
    }
    String texts =
        String.join(
            "\0", "\0", item.getTraceHeader(), item.getDeduplicationId(), item.getUniqueScope());
    add(digest, texts.getBytes(StandardCharsets.UTF_8));
    item.getAttributesList().stream()
        .sorted(Comparator.comparing(ItemAttribute::getName))
        .forEach(attribute -> add(digest, attribute.toByteArray()));
  }

  private static void add(MessageDigest digest, byte[] bytes) {
    digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(bytes.length).array());
    digest.update(bytes);
  }
}
