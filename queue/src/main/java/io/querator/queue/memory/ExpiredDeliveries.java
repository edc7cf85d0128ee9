package io.querator.queue.memory;

import static java.util.Objects.requireNonNull;

import io.querator.queue.ItemId;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Move;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The deliveries whose leases have run out, and the positions that their items have now. The
/// worker of such a delivery may still complete the item. Owned by the partition loop.
///
/// An item's deliveries are forgotten when it ends, splits or waits. Nothing is stored, so a reload
/// forgets them too, and so does a lack of memory, beginning with the oldest. A delivery that is
/// forgotten only makes its job run again.
public final class ExpiredDeliveries {
  private static final int DELIVERY_BYTES = 256;

  private final CacheShare share;
  private final LinkedHashMap<ItemId, Item> byDelivery = new LinkedHashMap<>();
  private final Map<Long, Item> byPosition = new HashMap<>();

  private static final class Item {
    private final List<ItemId> deliveries = new ArrayList<>(1);
    private long position;
  }

  ExpiredDeliveries(CacheShare share) {
    this.share = share;
  }

  /// Must be called before the item leaves the position at which it was leased.
  public void add(ItemId delivery) {
    if (share.room() < DELIVERY_BYTES) {
      if (byDelivery.isEmpty()) {
        return;
      }
      forgetOldest();
    }
    Item item = byPosition.computeIfAbsent(delivery.position(), _ -> new Item());
    item.position = delivery.position();
    item.deliveries.add(delivery);
    byDelivery.put(delivery, item);
    charge();
  }

  /// Returns the position of the delivery's item, or null if the delivery is not known.
  public @Nullable Long positionOf(ItemId delivery) {
    Item item = byDelivery.get(delivery);
    return item == null ? null : item.position;
  }

  /// Follows an item to its new row, unless it has ended or has given up its place in its group.
  public void moved(ItemHead before, Move move) {
    if (byPosition.isEmpty()) {
      return;
    }
    ItemHead after = before.after(move);
    if (!after.isUnfinished() || before.hasGroup() != after.hasGroup()) {
      forgetItem(before);
    } else if (byPosition.remove(before.position()) instanceof Item item) {
      item.position = after.position();
      byPosition.put(item.position, item);
    }
  }

  public void forgetItem(ItemHead row) {
    if (!byPosition.isEmpty() && byPosition.remove(row.position()) instanceof Item item) {
      item.deliveries.forEach(byDelivery::remove);
      charge();
    }
  }

  public void forget(ItemId delivery) {
    if (byDelivery.remove(delivery) instanceof Item item) {
      item.deliveries.remove(delivery);
      if (item.deliveries.isEmpty()) {
        byPosition.remove(item.position);
      }
      charge();
    }
  }

  /// A clear does not visit the rows that it removes, so it forgets the deliveries of all rows.
  public void forgetAll() {
    byDelivery.clear();
    byPosition.clear();
    charge();
  }

  void evictExcess() {
    for (long excess = share.excess(); excess > 0; excess -= DELIVERY_BYTES) {
      forgetOldest();
    }
  }

  private void forgetOldest() {
    forget(requireNonNull(byDelivery.firstEntry()).getKey());
  }

  private void charge() {
    share.resize((long) byDelivery.size() * DELIVERY_BYTES);
  }
}
