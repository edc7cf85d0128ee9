package io.querator.client;

import io.querator.client.http.Origin;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// The settings of a [QueratorClient]. Create them with [#builder(List)].
///
/// @param nodes the `http` or `https` addresses of one or more nodes or load balancers. Calls use
///   them in turn, and skip addresses that do not respond
/// @param requestTimeout how long the node may take for a produce, lease or complete whose request
///   has no timeout
/// @param answerMargin how long the client waits for the response after the request timeout
/// @param callTimeout the total timeout of every other call, including retries
/// @param connectTimeout the timeout for connecting to one address
/// @param backoff the delays between attempts
/// @param callsMax the maximum number of concurrent calls, each of which uses a connection. Further
///   calls wait, and the wait counts against their timeout
/// @param answerBytesMax the maximum size of a response
/// @param keys whether to generate an idempotency key for a produce that has none. Without a key, a
///   produce cannot be retried when its response is lost
/// @param closeTimeout how long closing the client waits for running calls
/// @param tls the trusted CAs and the client certificate for `https`, or null for the JVM's
///   defaults
/// @param apiKey the key that authenticates the client, or null for none
/// @param httpClient sends the requests. Null selects the built-in blocking client, which is faster
/// @param failFast whether a [io.querator.client.work.Producer] gives up after 5 seconds in which
///   no node could be reached, instead of after `requestTimeout`
public record ClientSettings(
    List<URI> nodes,
    Duration requestTimeout,
    Duration answerMargin,
    Duration callTimeout,
    Duration connectTimeout,
    Backoff backoff,
    int callsMax,
    long answerBytesMax,
    boolean keys,
    Duration closeTimeout,
    @Nullable SSLContext tls,
    @Nullable ApiKey apiKey,
    @Nullable HttpClient httpClient,
    boolean failFast) {
  public ClientSettings {
    nodes = List.copyOf(nodes);
    if (nodes.isEmpty()) {
      throw new IllegalArgumentException("no nodes");
    }
    nodes.forEach(ClientSettings::checkNode);
    checkPositive("request timeout", requestTimeout);
    checkPositive("answer margin", answerMargin);
    checkPositive("call timeout", callTimeout);
    checkPositive("connect timeout", connectTimeout);
    checkPositive("close timeout", closeTimeout);
    if (callsMax < 1) {
      throw new IllegalArgumentException("calls max < 1: " + callsMax);
    }
    if (answerBytesMax < 1) {
      throw new IllegalArgumentException("answer bytes max < 1: " + answerBytesMax);
    }
    if (httpClient != null && tls != null) {
      throw new IllegalArgumentException(
          "tls has no effect with an httpClient; give the SSLContext to HttpClient.Builder");
    }
    if (httpClient != null && nodes.stream().anyMatch(node -> node.getHost() == null)) {
      throw new IllegalArgumentException(
          "java.net.http refuses host names with underscores; leave out httpClient for " + nodes);
    }
  }

  /// Creates settings that use the built-in HTTP client.
  public ClientSettings(
      List<URI> nodes,
      Duration requestTimeout,
      Duration answerMargin,
      Duration callTimeout,
      Duration connectTimeout,
      Backoff backoff,
      int callsMax,
      long answerBytesMax,
      boolean keys,
      Duration closeTimeout,
      @Nullable SSLContext tls,
      @Nullable ApiKey apiKey) {
    this(
        nodes,
        requestTimeout,
        answerMargin,
        callTimeout,
        connectTimeout,
        backoff,
        callsMax,
        answerBytesMax,
        keys,
        closeTimeout,
        tls,
        apiKey,
        null,
        requestTimeout.equals(Duration.ofMinutes(1)));
  }

  /// Creates settings with the JVM's default TLS configuration and no API key.
  public ClientSettings(
      List<URI> nodes,
      Duration requestTimeout,
      Duration answerMargin,
      Duration callTimeout,
      Duration connectTimeout,
      Backoff backoff,
      int callsMax,
      long answerBytesMax,
      boolean keys,
      Duration closeTimeout) {
    this(
        nodes,
        requestTimeout,
        answerMargin,
        callTimeout,
        connectTimeout,
        backoff,
        callsMax,
        answerBytesMax,
        keys,
        closeTimeout,
        null,
        null);
  }

  /// Returns a builder that starts with the default settings.
  public static Builder builder(List<URI> nodes) {
    return new Builder(nodes);
  }

  /// The default settings.
  public static ClientSettings of(URI... nodes) {
    return builder(List.of(nodes)).build();
  }

  private static void checkNode(URI node) {
    String refusal = "not the address of a node: " + node + "; ";
    try {
      Origin.of(node);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(refusal + e.getMessage(), e);
    }
    if (node.getQuery() != null || node.getFragment() != null) {
      throw new IllegalArgumentException(refusal + "it must not contain '?' or '#'");
    }
  }

  private static void checkPositive(String name, Duration value) {
    if (value.isNegative() || value.isZero()) {
      throw new IllegalArgumentException(name + " is not positive: " + value);
    }
  }

  /// Builds [ClientSettings], which describes each setting. The methods here state the defaults.
  public static final class Builder {
    private final List<URI> nodes;
    private Duration requestTimeout = Duration.ofMinutes(1);
    private Duration answerMargin = Duration.ofSeconds(5);
    private Duration callTimeout = Duration.ofSeconds(30);
    private Duration connectTimeout = Duration.ofSeconds(2);
    private Backoff backoff = new Backoff(Duration.ofMillis(20), Duration.ofSeconds(1));
    private int callsMax = 1024;
    private long answerBytesMax = 256L * 1024 * 1024;
    private boolean keys = true;
    private boolean failFast = true;
    private Duration closeTimeout = Duration.ofSeconds(5);
    private @Nullable SSLContext tls;
    private @Nullable ApiKey apiKey;
    private @Nullable HttpClient httpClient;

    private Builder(List<URI> nodes) {
      this.nodes = List.copyOf(nodes);
    }

    /// Defaults to 1 minute, except that a producer gives up after 5 seconds in which no node could
    /// be reached. A timeout that you set applies to that case, too.
    public Builder requestTimeout(Duration value) {
      failFast = false;
      requestTimeout = value;
      return this;
    }

    /// Defaults to 5 seconds.
    public Builder answerMargin(Duration value) {
      answerMargin = value;
      return this;
    }

    /// Defaults to 30 seconds.
    public Builder callTimeout(Duration value) {
      callTimeout = value;
      return this;
    }

    /// Defaults to 2 seconds.
    public Builder connectTimeout(Duration value) {
      connectTimeout = value;
      return this;
    }

    /// Defaults to a backoff that grows from 20 ms to 1 second.
    public Builder backoff(Backoff value) {
      backoff = value;
      return this;
    }

    /// Defaults to 1,024.
    public Builder callsMax(int value) {
      callsMax = value;
      return this;
    }

    /// Defaults to 256 MiB.
    public Builder answerBytesMax(long value) {
      answerBytesMax = value;
      return this;
    }

    /// Sets whether to generate missing idempotency keys. Defaults to true.
    public Builder keys(boolean value) {
      keys = value;
      return this;
    }

    /// Defaults to 5 seconds.
    public Builder closeTimeout(Duration value) {
      closeTimeout = value;
      return this;
    }

    /// Defaults to the JVM's TLS configuration. [TlsFiles#reloadingContext] creates a context from
    /// PEM files.
    public Builder tls(SSLContext value) {
      tls = value;
      return this;
    }

    /// By default, no key is sent. Use a key only with `https` or on a trusted network. White space
    /// around the key, such as the line end of a secret file, is ignored.
    public Builder apiKey(String value) {
      apiKey = new ApiKey(value.strip());
      return this;
    }

    /// Sends all requests through your own client, with its proxy, TLS, connect timeout and
    /// instrumentation. Closing the [QueratorClient] does not close it.
    public Builder httpClient(HttpClient value) {
      httpClient = value;
      return this;
    }

    /// @throws IllegalArgumentException if a value is out of its range
    public ClientSettings build() {
      return new ClientSettings(
          nodes,
          requestTimeout,
          answerMargin,
          callTimeout,
          connectTimeout,
          backoff,
          callsMax,
          answerBytesMax,
          keys,
          closeTimeout,
          tls,
          apiKey,
          httpClient,
          failFast);
    }
  }
}
