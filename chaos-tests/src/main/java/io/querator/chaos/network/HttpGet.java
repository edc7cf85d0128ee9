package io.querator.chaos.network;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;

/// The response to a GET request. The request uses a blocking socket, because the simulation has no
/// selectors for the JDK's `HttpClient`.
public record HttpGet(boolean isOk, String body) {
  /// Returns nothing if the server does not answer.
  ///
  /// @param timeout for connecting, and for each read
  public static Optional<HttpGet> of(URI uri, Duration timeout) {
    try {
      HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
      connection.setConnectTimeout((int) timeout.toMillis());
      connection.setReadTimeout((int) timeout.toMillis());
      connection.setRequestProperty("Accept", "*/*");
      boolean isOk = connection.getResponseCode() == HttpURLConnection.HTTP_OK;
      try (InputStream body = isOk ? connection.getInputStream() : connection.getErrorStream()) {
        return Optional.of(
            new HttpGet(isOk, body == null ? "" : new String(body.readAllBytes(), UTF_8)));
      }
    } catch (IOException e) {
      return Optional.empty(); // A fault is active.
    }
  }
}
