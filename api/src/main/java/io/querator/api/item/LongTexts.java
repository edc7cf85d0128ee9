package io.querator.api.item;

import io.querator.api.Texts;
import io.querator.client.Text;

/// Bounds the long texts in a summary of many items, each of whose fields may have megabytes. Texts
/// stay whole until they have filled a thirty-second of the heap. Used by one thread.
public final class LongTexts {
  private static final int SHORT_BYTES = 2_000;
  private static final int HEAP_DIVISOR = 32;

  private long bytesLeft;

  LongTexts(long bytesMax) {
    bytesLeft = bytesMax;
  }

  /// Returns the allowance for one of several `parts` that are merged into a response.
  public static LongTexts forOneOf(int parts) {
    return new LongTexts(Runtime.getRuntime().maxMemory() / HEAP_DIVISOR / parts);
  }

  /// Returns the text, or its beginning if it no longer fits.
  public String fit(String text) {
    int bytes = Text.utf8Bytes(text);
    if (bytes <= SHORT_BYTES) {
      return text;
    }
    if (bytes > bytesLeft) {
      return Texts.beginning(text, SHORT_BYTES) + "...";
    }
    bytesLeft -= bytes;
    return text;
  }
}
