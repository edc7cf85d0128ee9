package io.querator.client;

import static java.util.Objects.requireNonNull;

/// The secret that authenticates a client. [#toString] hides it, and [#text] returns it.
public record ApiKey(String text) {
  public ApiKey {
    requireNonNull(text, "text");
    if (text.isEmpty() || !text.chars().allMatch(c -> c > ' ' && c < 0x7F)) {
      throw new IllegalArgumentException("not an API key: it is empty, or has other characters");
    }
  }

  @Override
  public String toString() {
    return "********";
  }
}
