package io.querator.connectors.webhook;

import static java.util.Objects.requireNonNullElse;

import io.querator.api.push.AllowedAddresses;
import io.querator.api.push.DirectHosts;
import io.querator.client.GoDuration;
import io.querator.client.http.Exchange;
import io.querator.client.http.HttpProxy;
import io.querator.client.http.HttpSender;
import io.querator.client.http.Request;
import io.querator.client.http.Resolver;
import io.querator.client.http.Response;
import io.querator.webhook.WebhookAnswer;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// Sends requests to receivers, and connects only to allowed addresses. Thread-safe.
///
/// The addresses are checked when a connection is opened, and the connection then uses exactly
/// those addresses. A host name that changes its address therefore gains nothing. Redirects are not
/// followed, and cookies are not kept. If a proxy resolves the names, it must check the addresses.
final class Receivers implements AutoCloseable {
  /// For each address of a host, so that there is time to try the next one.
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

  private static final Result REFUSED =
      new Result.Unanswered("refused", "address refused; see push.allow");

  private final AllowedAddresses allowed;
  private final boolean proxyResolves;
  private final InstantSource clock;
  private final DirectHosts directHosts;
  private final List<String> proxyCredentials;
  private final Senders direct;

  /// The same as `direct` if there is no proxy.
  private final Senders proxied;

  /// @param publicOnly has its own connections, so that it never reuses one to a listed network
  private record Senders(HttpSender anyAllowed, HttpSender publicOnly) {
    Senders(
        AllowedAddresses allowed,
        @Nullable SSLContext tls,
        Resolver names,
        @Nullable HttpProxy proxy) {
      this(
          HttpSender.forUntrustedServers(CONNECT_TIMEOUT, tls, only(allowed, names), proxy),
          HttpSender.forUntrustedServers(
              CONNECT_TIMEOUT, tls, only(allowed.publicOnly(), names), proxy));
    }

    void close() {
      anyAllowed.close();
      publicOnly.close();
    }
  }

  /// What has become of a request.
  sealed interface Result {
    /// The value of the metrics' label `result`.
    String label();

    record Answered(WebhookAnswer answer) implements Result {
      @Override
      public String label() {
        return Math.min(answer.status() / 100, 5) + "xx";
      }
    }

    record Unanswered(String label, String error) implements Result {}
  }

  private static final class AddressRefusedException extends IOException {
    private static final long serialVersionUID = 1;
  }

  /// @param tls null for the default of the JVM
  Receivers(
      AllowedAddresses allowed,
      @Nullable SSLContext tls,
      Resolver names,
      @Nullable HttpProxy proxy,
      DirectHosts directHosts,
      InstantSource clock) {
    this.allowed = allowed;
    proxyResolves = proxy != null && proxy.resolvesNames();
    this.clock = clock;
    this.directHosts = directHosts;
    proxyCredentials = proxy == null ? List.of() : Redaction.credentials(proxy);
    direct = new Senders(allowed, tls, names, null);
    proxied = proxy == null ? direct : new Senders(allowed, tls, names, proxy);
  }

  private static Resolver only(AllowedAddresses allowed, Resolver names) {
    return host -> {
      List<InetAddress> addresses = names.resolve(host).stream().filter(allowed::allows).toList();
      if (addresses.isEmpty()) {
        throw new AddressRefusedException();
      }
      return addresses;
    };
  }

  /// @param timeout for everything from resolving the name to the end of the response
  Result send(Request request, boolean onlyPublic, Duration timeout) throws InterruptedException {
    if (proxyResolves
        && (onlyPublic ? allowed.publicOnly() : allowed).refusesHost(request.origin().host())) {
      return REFUSED;
    }
    Senders senders = directHosts.contains(request.origin().host()) ? direct : proxied;
    try {
      Response response =
          (onlyPublic ? senders.publicOnly() : senders.anyAllowed())
              .send(request, new Exchange(timeout));
      return new Result.Answered(
          Redaction.hideInError(proxyCredentials, WebhookAnswer.of(response, clock.instant())));
    } catch (TimeoutException e) {
      return new Result.Unanswered("timeout", "no answer within " + GoDuration.format(timeout));
    } catch (IOException e) {
      if (e.getCause() instanceof AddressRefusedException) {
        return REFUSED;
      }
      String cause = requireNonNullElse(e.getMessage(), e.getClass().getSimpleName());
      return new Result.Unanswered(
          "connection", "no connection: " + Redaction.hide(proxyCredentials, cause));
    }
  }

  @Override
  public void close() {
    direct.close();
    proxied.close();
  }
}
