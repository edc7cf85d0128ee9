package io.querator.cli.item;

import io.querator.client.Limits;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.message.QueueItem;
import io.querator.client.message.StorageItem;
import io.querator.client.message.StorageItemsListRequest;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Reads the items of one partition in the order of their ids, page by page.
final class ItemCursor {
  /// Ids are numbers in base 62.
  private static final String DIGITS =
      "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

  private static final BigInteger BASE = BigInteger.valueOf(DIGITS.length());

  private static final int DIGITS_IN_LONG = 10;

  /// A page size that fits into a response even if all items have the maximum size.
  private static final int PAGE_SAFE = 32;

  private static final int PAGE_BYTES = 8_000_000;

  /// This bit is set in the ids of items with a priority, so they sort last within their second.
  private static final int RANKED_BIT = 63;

  /// The number of bits in an id after its timestamp, which is in seconds.
  private static final int WITHIN_SECOND = 128;

  private final QueratorClient client;
  private final StorageItemsListRequest.Builder request;
  private final boolean scheduled;
  private BigInteger position = BigInteger.ZERO;
  private int limit = PAGE_SAFE;
  private boolean atEnd;

  /// The lowest ids not yet returned, for items without and with a priority.
  private BigInteger plainFrom = BigInteger.ZERO;

  private BigInteger rankedFrom = BigInteger.ZERO;

  /// @param scheduled whether to read the scheduled items, or the waiting and leased ones
  ItemCursor(QueratorClient client, String queue, int partition, boolean scheduled) {
    this.client = client;
    this.scheduled = scheduled;
    request = StorageItemsListRequest.newBuilder().setQueueName(queue).setPartition(partition);
  }

  /// Returns a new, unfiltered cursor at the start of the same list.
  ItemCursor restarted() {
    return new ItemCursor(client, request.getQueueName(), request.getPartition(), scheduled);
  }

  /// Asks the node to return only the items that match the filter.
  ItemCursor only(GroupFilter filter) {
    if (filter.isGiven()) {
      request.setTenant(filter.tenant()).setGroup(filter.group());
    }
    return this;
  }

  int partition() {
    return request.getPartition();
  }

  /// Whether the last page reached the end of the list.
  boolean atEnd() {
    return atEnd;
  }

  /// Rewinds to where new items can appear. A new item without a priority sorts before the
  /// prioritized items of the same second.
  void lookAgain() {
    position = plainFrom.max(rankedFrom.shiftRight(WITHIN_SECOND).shiftLeft(WITHIN_SECOND));
  }

  List<QueueItem> next() {
    List<StorageItem> page;
    try {
      page = list(position, limit);
    } catch (QueratorException e) {
      if (e.code() != QueratorException.NO_ANSWER || limit <= PAGE_SAFE) {
        throw e;
      }
      // The page size was chosen for small items, so the response may have been too large.
      limit = PAGE_SAFE;
      page = list(position, limit);
    }
    atEnd = page.size() < limit;
    page.stream()
        .mapToInt(StorageItem::getSerializedSize)
        .max()
        .ifPresent(
            largest -> limit = Math.clamp(PAGE_BYTES / largest, 1, Limits.LIST_LIMIT_DEFAULT));
    return passed(page);
  }

  /// Returns the items up to the end of the list, and reads each page when it is needed.
  Stream<QueueItem> remaining() {
    return Stream.iterate(this, cursor -> !cursor.atEnd, cursor -> cursor)
        .flatMap(cursor -> cursor.next().stream());
  }

  /// Skips to the end. The API only lists forwards, so this bisects the range of ids instead of
  /// reading all items.
  ///
  /// @return the last `count` items
  List<QueueItem> last(int count) {
    int full = count + PAGE_SAFE;
    BigInteger high = number(Limits.ITEM_ID_MAX);
    List<StorageItem> best = list(position, full);
    while (best.size() == full) {
      BigInteger low = number(best.getFirst().getId());
      BigInteger middle = low.add(high).shiftRight(1);
      if (middle.compareTo(low) <= 0) {
        break;
      }
      List<StorageItem> page = list(middle, full);
      if (page.size() > count) {
        best = page;
      } else {
        high = middle;
      }
    }
    List<QueueItem> items = passed(best);
    plainFrom = plainFrom.max(rankedFrom.clearBit(RANKED_BIT)); // Older items were skipped.
    return items.subList(Math.max(0, items.size() - count), items.size());
  }

  private List<StorageItem> list(BigInteger from, int most) {
    StorageItemsListRequest page = request.setPivot(id(from)).setLimit(most).build();
    return (scheduled ? client.listScheduled(page) : client.listItems(page)).getItemsList();
  }

  private List<QueueItem> passed(List<StorageItem> page) {
    List<StorageItem> unseen = new ArrayList<>();
    for (StorageItem item : page) {
      BigInteger id = number(item.getId());
      BigInteger after = id.add(BigInteger.ONE);
      if (!scheduled && id.testBit(RANKED_BIT)) {
        if (id.compareTo(rankedFrom) >= 0) {
          unseen.add(item);
          rankedFrom = after;
        }
        position = rankedFrom;
      } else {
        unseen.add(item);
        plainFrom = after;
        position = after;
      }
    }
    return unseen.stream()
        .map(item ->
            QueueItem.newBuilder()
                .setPartition(request.getPartition())
                .setState(state(item))
                .setItem(item)
                .build())
        .toList();
  }

  private String state(StorageItem item) {
    if (scheduled) {
      return "scheduled";
    }
    return item.getIsLeased() ? "leased" : "waiting";
  }

  private static BigInteger number(String id) {
    BigInteger number = BigInteger.ZERO;
    for (int start = 0; start < id.length(); start += DIGITS_IN_LONG) {
      long part = 0;
      long scale = 1;
      for (int i = start; i < Math.min(start + DIGITS_IN_LONG, id.length()); i++) {
        part = part * DIGITS.length() + DIGITS.indexOf(id.charAt(i));
        scale *= DIGITS.length();
      }
      number = number.multiply(BigInteger.valueOf(scale)).add(BigInteger.valueOf(part));
    }
    return number;
  }

  private static String id(BigInteger number) {
    StringBuilder id = new StringBuilder();
    for (BigInteger rest = number; id.length() < Limits.ITEM_ID_LENGTH; rest = rest.divide(BASE)) {
      id.append(DIGITS.charAt(rest.mod(BASE).intValue()));
    }
    return id.reverse().toString();
  }
}
