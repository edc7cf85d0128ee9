package io.querator.client.push;

import java.util.regex.Pattern;

/// Tells from its name whether the header of an item is likely to hold a credential.
public final class SecretHeaders {
  private static final Pattern CREDENTIAL =
      Pattern.compile(
          "authorization|cookie|credential|passw|secret|token|(api|access|private)-?key|(^|-)(auth|jwt)($|-)");

  private SecretHeaders() {}

  public static boolean isSecret(String name) {
    return isForPush(name) || CREDENTIAL.matcher(name).find();
  }

  /// Whether the header has the URL of a push endpoint, or is sent to that endpoint.
  public static boolean isForPush(String name) {
    return name.startsWith(PushHeaders.PREFIX) || name.equals(PushHeaders.URL);
  }
}
