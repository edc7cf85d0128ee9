package io.querator.queue;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.querator.storage.PartitionKey;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Formats and reads a sequence of item ids quickly. The ids of a batch usually differ only in
/// their last digits, so each text is computed by adding to the previous text. Not thread-safe.
public final class IdTexts {
  /// Ids that share this many characters differ by less than 2^60, which is within one partition.
  private static final int PARTITION_PREFIX = 17;

  private @Nullable ItemId last;
  private byte[] text = {};

  /// Returns the same text as [ItemId#toString].
  public String of(ItemId id) {
    if (last != null && isSoonAfter(id, last)) {
      Ksuid.add(text, (int) (id.serial() - last.serial()));
    } else {
      text = id.toString().getBytes(ISO_8859_1);
    }
    last = id;
    return new String(text, ISO_8859_1);
  }

  /// Returns the partitions that `texts` name. Malformed texts are left out.
  public static Set<PartitionKey> partitions(List<String> texts) {
    Set<PartitionKey> keys = new HashSet<>();
    String parsed = "";
    for (String id : texts) {
      if (!id.regionMatches(0, parsed, 0, PARTITION_PREFIX)) {
        try {
          keys.add(ItemId.parse(id).partition());
          parsed = id;
        } catch (ItemId.MalformedException _) {
          // The caller reports this when it parses all ids.
        }
      }
    }
    return keys;
  }

  private static boolean isSoonAfter(ItemId id, ItemId before) {
    return id.second() == before.second()
        && id.partition().equals(before.partition())
        && Long.compareUnsigned(id.serial(), before.serial()) >= 0
        && Long.compareUnsigned(id.serial() - before.serial(), Integer.MAX_VALUE) <= 0;
  }
}
