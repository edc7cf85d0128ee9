package io.querator.queue.suspend;

import io.querator.storage.item.ItemChain;
import org.jspecify.annotations.Nullable;

/// Why an item is *suspended*: its worker has split it, and it continues later in its workflow.
public enum Suspension {
  PARTS("waiting_for_parts"),
  SIGNAL("waiting_for_signal"),
  SLEEP("sleeping");

  private final String text;

  Suspension(String text) {
    this.text = text;
  }

  /// Returns the name of the state in the API.
  public String text() {
    return text;
  }

  /// Returns why the delayed item at `position` is suspended, or null if it has an ordinary delay.
  public static @Nullable Suspension of(ItemChain chain, long position) {
    ItemChain.Wait wait = chain.waitAt(position);
    if (wait != null) {
      return wait.signals().isEmpty() ? SLEEP : SIGNAL;
    }
    return chain.split() != null && chain.split().join() == position ? PARTS : null;
  }
}
