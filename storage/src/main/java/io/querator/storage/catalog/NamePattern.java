package io.querator.storage.catalog;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonValue;

/// A pattern for names, such as those of queues, in which `*` matches any text.
public record NamePattern(@JsonValue String text) {
  public NamePattern {
    requireNonNull(text, "text");
  }

  public boolean matches(String name) {
    int first = text.indexOf('*');
    if (first < 0) {
      return text.equals(name);
    }
    int last = text.lastIndexOf('*');
    int at = first;
    int end = name.length() - (text.length() - last - 1);
    if (at > end || !name.startsWith(text.substring(0, first)) || !name.endsWith(rest(last))) {
      return false;
    }
    // Match each part between two stars as early as possible, to leave the most room for the rest.
    for (String part : text.substring(first, last + 1).split("\\*")) {
      int found = name.indexOf(part, at);
      if (found < 0 || found + part.length() > end) {
        return false;
      }
      at = found + part.length();
    }
    return true;
  }

  private String rest(int star) {
    return text.substring(star + 1);
  }

  @Override
  public String toString() {
    return text;
  }
}
