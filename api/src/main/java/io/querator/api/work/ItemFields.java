package io.querator.api.work;

import io.querator.api.Refusals;
import io.querator.api.field.AliasFields;
import io.querator.api.field.ItemFlows;
import io.querator.api.field.Timestamps;
import io.querator.client.MessageId;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.StorageItem;
import io.querator.storage.item.FirstTimes;
import io.querator.storage.item.ItemAttributes;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.Subqueue;

/// Copies the fields that are stored in [ItemExtra] from and to the messages of the API. This is
/// the one place in the API that a new field of an item must be added to.
public final class ItemFields {
  private ItemFields() {}

  /// Validates and reads an item of a produce or of a schedule. [ItemHeaders] adds its headers.
  static ItemExtra of(QueueProduceItem item) {
    if (!item.getQueueName().isEmpty()) {
      throw Refusals.invalid(
          "queue_name is invalid; an item can name its queue only in 'then' and 'parts'");
    }
    return ItemExtra.NONE
        .with(ItemFlows.of(item))
        .with(AliasFields.of(item.getAlias()))
        .with(
            AttributeFields.of(
                item.getAttributesList(), item.getTraceHeader(), item.getDeduplicationId()));
  }

  /// Validates and reads an item of an import.
  public static ItemExtra of(StorageItem item) {
    ItemHeaders.checkExported(item.getHeadersMap());
    return ItemExtra.NONE
        .withHeaders(item.getHeadersMap())
        .with(ItemFlows.of(item))
        .with(AliasFields.of(item.getAlias()))
        .with(
            AttributeFields.of(
                item.getAttributesList(), item.getTraceHeader(), item.getDeduplicationId()));
  }

  /// Fills in a leased item whose id and attempts are already set.
  static void copy(ItemExtra extra, QueueLeaseItem.Builder item) {
    extra.headers().forEach(item::putHeaders);
    item.setOrigin(extra.origin().isEmpty() ? item.getId() : extra.origin())
        .setError(extra.error())
        .setTenant(extra.flow().tenant())
        .setGroup(extra.flow().group())
        .setAlias(extra.alias().name())
        .setUniqueKey(extra.flow().uniqueKey())
        .setReleases(extra.releases())
        .setDeadFrom(extra.death().from())
        .setDeadAttempts(extra.death().attempts())
        .setIsolated(extra.isolatedAttempt() == item.getAttempts());
    copyAttributes(extra, item);
    ChainFields.copy(extra.chain(), item);
    if (extra.priority() != Subqueue.PRIORITY_NORMAL) {
      item.setPriority(extra.priority());
    }
  }

  /// Fills in a listed item whose id is already set.
  public static void copy(ItemExtra extra, StorageItem.Builder item) {
    item.putAllHeaders(extra.headers())
        .setOrigin(extra.origin().isEmpty() ? item.getId() : extra.origin())
        .setError(extra.error())
        .setTenant(extra.flow().tenant())
        .setGroup(extra.flow().group())
        .setAlias(extra.alias().name())
        .setUniqueKey(extra.flow().uniqueKey())
        .setReleases(extra.releases())
        .setDeadFrom(extra.death().from())
        .setDeadAttempts(extra.death().attempts())
        .setDeadReason(extra.death().reason());
    copyAttributes(extra, item.setMessageId(MessageId.of(item.getOrigin())));
    ChainFields.copy(extra.chain(), item);
    if (extra.death().at() != 0) {
      item.setDeadAt(Timestamps.of(extra.death().at()));
    }
    if (extra.priority() != Subqueue.PRIORITY_NORMAL) {
      item.setPriority(extra.priority());
    }
  }

  /// Fills in the item of a schedule.
  public static void copy(ItemExtra extra, QueueProduceItem.Builder item) {
    item.putAllHeaders(extra.headers())
        .setTenant(extra.flow().tenant())
        .setGroup(extra.flow().group())
        .setAlias(extra.alias().name())
        .addAllAttributes(AttributeFields.messages(extra.attributes()))
        .setTraceHeader(extra.attributes().traceHeader())
        .setDeduplicationId(extra.attributes().deduplicationId());
    if (extra.priority() != Subqueue.PRIORITY_NORMAL) {
      item.setPriority(extra.priority());
    }
  }

  private static void copyAttributes(ItemExtra extra, QueueLeaseItem.Builder item) {
    ItemAttributes attributes = extra.attributes();
    if (!attributes.equals(ItemAttributes.NONE)) {
      item.addAllAttributes(AttributeFields.messages(attributes))
          .setTraceHeader(attributes.traceHeader())
          .setDeduplicationId(attributes.deduplicationId());
    }
    FirstTimes times = extra.firstTimes();
    if (times.leasedAt() != 0) {
      item.setFirstLeasedAt(Timestamps.of(times.leasedAt()));
    }
    if (times.producedAt() != 0) {
      item.setProducedAt(Timestamps.of(times.producedAt()));
    }
  }

  private static void copyAttributes(ItemExtra extra, StorageItem.Builder item) {
    ItemAttributes attributes = extra.attributes();
    if (!attributes.equals(ItemAttributes.NONE)) {
      item.addAllAttributes(AttributeFields.messages(attributes))
          .setTraceHeader(attributes.traceHeader())
          .setDeduplicationId(attributes.deduplicationId());
    }
    FirstTimes times = extra.firstTimes();
    if (times.leasedAt() != 0) {
      item.setFirstLeasedAt(Timestamps.of(times.leasedAt()));
    }
    if (times.producedAt() != 0) {
      item.setProducedAt(Timestamps.of(times.producedAt()));
    }
  }
}
