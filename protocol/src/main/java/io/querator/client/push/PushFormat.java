package io.querator.client.push;

import java.util.Arrays;

/// How an item is represented in a request.
public enum PushFormat {
  /// The payload is the body.
  PLAIN("plain"),
  /// CloudEvents in binary mode: the payload is the body, and the attributes are headers.
  CLOUDEVENTS("cloudevents"),
  /// CloudEvents in structured mode: the body is a JSON object with the attributes and the payload.
  CLOUDEVENTS_JSON("cloudevents-json");

  private final String text;

  PushFormat(String text) {
    this.text = text;
  }

  /// The name in the API and on the command line.
  public String text() {
    return text;
  }

  /// @throws IllegalArgumentException if there is no such format
  public static PushFormat parse(String text) {
    return Arrays.stream(values())
        .filter(format -> format.text.equals(text))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException("must be 'plain', 'cloudevents' or 'cloudevents-json'"));
  }
}
