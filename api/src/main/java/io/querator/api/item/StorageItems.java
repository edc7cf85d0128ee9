package io.querator.api.item;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.UnsafeByteOperations;
import io.querator.api.CallMemory;
import io.querator.api.field.Timestamps;
import io.querator.api.work.ItemFields;
import io.querator.client.message.FoundItem;
import io.querator.client.message.StorageItem;
import io.querator.client.push.PushHeaders;
import io.querator.queue.InspectCommand.LeaseState;
import io.querator.queue.budget.MemoryPool;
import io.querator.queue.budget.Reservation;
import io.querator.queue.model.Suspension;
import io.querator.service.browse.ListedItem;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import io.querator.storage.job.JobPhase;
import io.querator.storage.state.redrive.JobHistory;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Converts stored items to the messages of the `storage/` calls.
public final class StorageItems {

  /// The beginning of the result that push delivery stores.
  private static final Pattern PUSH_RESULT = Pattern.compile("\\{\"status\":(2\\d\\d),\"body\":");

  private static final int PREVIEW_BYTES = 200;

  private StorageItems() {}

  /// Converts an item to a search result, which has no payload, headers or attributes.
  ///
  /// @param memory pays for the result
  public static FoundItem found(
      int partition, ListedItem item, LongTexts texts, Reservation memory) {
    StorageItem whole = of(item);
    Matcher pushed = PUSH_RESULT.matcher(whole.getResult());
    FoundItem found =
        FoundItem.newBuilder()
            .setPartition(partition)
            .setItem(
                whole.toBuilder()
                    .clearPayload()
                    .clearHeaders()
                    .clearResult()
                    .clearAttributes()
                    .setKind(texts.fit(whole.getKind()))
                    .setReference(texts.fit(whole.getReference()))
                    .setEncoding(texts.fit(whole.getEncoding()))
                    .setSourceId(texts.fit(whole.getSourceId())))
            .setStatus(JobMessages.status(item))
            .addAllAllPartQueues(item.item().extra().chain().partQueues())
            .setAncestorTenant(item.item().extra().ancestorTenant())
            .setPushUrl(whole.getHeadersOrDefault(PushHeaders.URL, ""))
            .setPushStatus(pushed.lookingAt() ? Integer.parseInt(pushed.group(1)) : 0)
            .setPayloadBytes(item.item().content().payload().length)
            .setClientId(item.lease() == null ? "" : item.lease().client())
            .build();
    CallMemory.reserve(memory, MemoryPool.costOf(found.getSerializedSize()));
    return found;
  }

  /// Adds the start of the item's payload to its search result, unless the payload is binary.
  static FoundItem withPreview(FoundItem found, ListedItem item, Reservation memory) {
    byte[] payload = item.item().content().payload();
    int length = Math.min(payload.length, PREVIEW_BYTES);
    CharBuffer start = CharBuffer.allocate(length);
    // Before the end of its input, the decoder leaves out a character that was cut.
    boolean isWhole = length == payload.length;
    if (UTF_8.newDecoder().decode(ByteBuffer.wrap(payload, 0, length), start, isWhole).isError()) {
      return found;
    }
    CallMemory.reserve(memory, MemoryPool.costOf(length));
    return found.toBuilder().setPayloadStart(start.flip().toString()).build();
  }

  /// The `limit` items with the most attempts, highest first.
  public static List<FoundItem> mostAttempts(List<FoundItem> items, int limit) {
    return items.stream()
        .sorted(Comparator.comparingInt((FoundItem one) -> one.getItem().getAttempts()).reversed())
        .limit(limit)
        .toList();
  }

  public static StorageItem of(ListedItem listed) {
    ItemHead head = listed.item().head();
    LeaseState lease = listed.lease();
    StorageItem.Builder item =
        StorageItem.newBuilder()
            .setId(listed.id().toString())
            .setPhase(listed.phase().text())
            .setSourceId(head.sourceId())
            .setIsLeased(lease != null)
            .setLeaseDeadline(
                lease == null ? Timestamps.ZERO : Timestamps.of(lease.leaseDeadline()))
            .setExpireDeadline(Timestamps.of(head.expireAt()))
            .setCreatedAt(Timestamps.of(head.createdAt()))
            .setAttempts(lease == null ? head.attempts() : lease.attempts())
            .setMaxAttempts(head.maxAttempts())
            .setReference(listed.item().content().reference())
            .setEncoding(listed.item().content().encoding())
            .setKind(listed.item().content().kind())
            .setPayload(UnsafeByteOperations.unsafeWrap(listed.item().content().payload()));
    if (lease != null && !lease.id().equals(listed.id())) {
      item.setLeaseId(lease.id().toString());
    }
    if (head.isScheduled()) {
      item.setEnqueueAt(Timestamps.of(head.delayedUntil()));
    }
    ItemExtra extra = listed.item().extra();
    if (head.isKept()) {
      item.setEndedAt(Timestamps.of(endedAt(listed, extra.chain())));
    }
    if (lease != null) {
      item.setProgress(lease.progress());
    }
    status(listed).ifPresent(item::setStatus);
    if (listed.suspension() == Suspension.SIGNAL) {
      item.addAllUntil(requireNonNull(listed.item().extra().chain().lastWait()).signals());
    }
    if (listed.suspendedUntil() != null) {
      item.setContinuesAt(Timestamps.of(listed.suspendedUntil()));
    }
    if (listed.retryAt() != null) {
      item.setRetryAt(Timestamps.of(listed.retryAt()));
    }
    ItemFields.copy(extra, item);
    return item.build();
  }

  /// A row has the database's time, and a failure has the node's. A death must not appear to come
  /// before the attempt that caused it.
  private static long endedAt(ListedItem kept, ItemChain chain) {
    long placedAt = kept.item().head().placedAt();
    return kept.phase() == JobPhase.COMPLETED ? placedAt : new JobHistory(chain).next(placedAt);
  }

  /// Returns the item's `status`, which names the phases that `state` does not tell apart.
  public static Optional<String> status(ListedItem item) {
    return switch (item.phase()) {
      case CANCELLING, CANCELLED, WAITING_FOR_PARTS, WAITING_FOR_SIGNAL, SLEEPING ->
          Optional.of(item.phase().text());
      case WAITING, DELAYED, RETRYING, LEASED, DEAD_LETTERING, REDRIVING, COMPLETED, DEAD ->
          Optional.empty();
    };
  }
}
