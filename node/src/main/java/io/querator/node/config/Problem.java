package io.querator.node.config;

import static java.util.Objects.requireNonNull;

/// An error in the settings or a warning about them, and where it was found.
///
/// @param text one sentence without a full stop
record Problem(Origin origin, String text) {
  Problem {
    requireNonNull(origin, "origin");
    requireNonNull(text, "text");
  }

  @Override
  public String toString() {
    return origin + ": " + text;
  }
}
