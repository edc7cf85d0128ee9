package io.querator.client.internal.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.querator.client.Limits;
import io.querator.client.QueratorException;
import io.querator.client.work.Internals;
import io.querator.client.work.NewItem;
import io.querator.client.work.Produced;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.BiFunction;

/// Divides a list of any length into requests.
public final class LongLists {
  private LongLists() {}

  /// @param request stores up to 1,000 items under an idempotency key, which may be empty
  public static List<Produced> produce(
      List<NewItem> items, BiFunction<List<NewItem>, String, List<Produced>> request) {
    String key = Internals.keyOf(items);
    List<Produced> produced = new ArrayList<>(items.size());
    for (int start = 0; start < items.size(); start += Limits.PRODUCE_ITEMS_MAX) {
      int end = Math.min(start + Limits.PRODUCE_ITEMS_MAX, items.size());
      String ownKey =
          key.isEmpty() || start == 0
              ? key
              : UUID.nameUUIDFromBytes((start + ":" + key).getBytes(UTF_8)).toString();
      try {
        produced.addAll(request.apply(items.subList(start, end), ownKey));
      } catch (QueratorException e) {
        throw start == 0 ? e : e.afterStoring(start);
      }
    }
    return produced;
  }
}
