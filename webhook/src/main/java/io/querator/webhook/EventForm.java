package io.querator.webhook;

import java.util.Locale;

/// The details of a received CloudEvent that the fields of its item cannot express. They are stored
/// as words in the header [#HEADER], such as `absent:time json:count`, so that the event can be
/// pushed as it was sent. Each word names a form and a member of the event.
public enum EventForm {
  /// The event did not have this attribute, or had no data.
  ABSENT,
  /// The attribute or the data was a JSON value other than a string.
  JSON,
  /// The attribute or the data was a string.
  TEXT,
  /// The data was in `data_base64`.
  BASE64;

  /// This name cannot stand for an attribute, because attributes have no hyphens.
  public static final String HEADER = "ce-sent-as";

  public String word(String member) {
    return name().toLowerCase(Locale.ROOT) + ":" + member;
  }
}
