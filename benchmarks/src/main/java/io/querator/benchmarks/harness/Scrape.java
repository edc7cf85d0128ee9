package io.querator.benchmarks.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.querator.cli.process.MetricsPage;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;

/// Fetches a node's metrics.
public final class Scrape {
  private static final int TIMEOUT_MILLIS = 60_000;

  private Scrape() {}

  public static MetricsPage of(URI node) throws IOException {
    URLConnection connection = node.resolve("/metrics").toURL().openConnection(Proxy.NO_PROXY);
    connection.setConnectTimeout(TIMEOUT_MILLIS);
    connection.setReadTimeout(TIMEOUT_MILLIS);
    try (InputStream body = connection.getInputStream()) {
      return new MetricsPage(new String(body.readAllBytes(), UTF_8));
    }
  }

  /// Returns the sum of a metric's series, of which there must be at least one.
  public static long sum(URI node, String name) throws IOException {
    return Math.round(
        of(node).find(name).orElseThrow(() -> new IOException("the node does not report " + name)));
  }
}
