package io.querator.queue;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import org.jspecify.annotations.Nullable;

/// Writes ids one after the other. Those of a batch mostly differ in their last digit, and only
/// that is worked out anew. For one thread.
public final class IdTexts {
  private @Nullable ItemId last;
  private byte[] text = {};

  /// The same as [ItemId#toString].
  public String of(ItemId id) {
    if (last != null && isSoonAfter(id, last)) {
      Ksuid.add(text, (int) (id.serial() - last.serial()));
    } else {
      text = id.toString().getBytes(ISO_8859_1);
    }
    last = id;
    return new String(text, ISO_8859_1);
  }

  private static boolean isSoonAfter(ItemId id, ItemId before) {
    return id.second() == before.second()
        && id.partition().equals(before.partition())
        && Long.compareUnsigned(id.serial(), before.serial()) >= 0
        && Long.compareUnsigned(id.serial() - before.serial(), Integer.MAX_VALUE) <= 0;
  }
}
