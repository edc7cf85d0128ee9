package io.querator.node;

import io.querator.client.TlsContent;
import io.querator.client.TlsFiles;
import io.querator.node.http.ClientAuthority;
import io.querator.node.http.Tls;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A listener's certificate and trusted CA, which are reloaded when their files change. New
/// connections use the latest valid files. Invalid or mismatched files are ignored.
///
/// Thread-safe. A background thread polls the files.
final class Certificates implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Certificates.class);

  private static final Duration LOOK = Duration.ofSeconds(10);

  private final String listener;
  private final TlsFiles files;
  private final InstantSource clock;
  private final AtomicLong failures = new AtomicLong();
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("certificates").factory());

  private volatile Loaded loaded;

  /// The last problem that was logged. Used only by the polling thread.
  private String problem = "";

  private record Loaded(
      TlsContent content,
      SSLContext context,
      @Nullable ClientAuthority authority,
      Instant expiresAt,
      Duration lifetime) {}

  /// @param listener `api` or `cluster`; used in log and error messages
  /// @throws StartException if the files cannot be used
  Certificates(String listener, TlsFiles files, InstantSource clock) {
    this.listener = listener;
    this.files = files;
    this.clock = clock;
    try {
      loaded = load(files.read());
    } catch (IOException | GeneralSecurityException e) {
      throw new StartException(
          "cannot use the TLS files of the %s listener: %s".formatted(listener, e.getMessage()), e);
    }
    if (secondsLeft() < 0) {
      log.atWarn()
          .addKeyValue("listener", listener)
          .addKeyValue("expired", loaded.expiresAt())
          .log("the certificate has expired: clients that verify it cannot connect");
    }
  }

  /// Starts polling the files for changes.
  Certificates watch() {
    var _ =
        timer.scheduleWithFixedDelay(
            this::look, LOOK.toMillis(), LOOK.toMillis(), TimeUnit.MILLISECONDS);
    return this;
  }

  private static Loaded load(TlsContent content) throws GeneralSecurityException {
    return new Loaded(
        content,
        content.context(),
        content.authority() == null ? null : new ClientAuthority(content),
        content.expiresAt().orElseThrow(GeneralSecurityException::new),
        content.lifetime().orElseThrow(GeneralSecurityException::new));
  }

  /// Returns the current TLS context, for use by a new connection.
  SSLContext context() {
    return loaded.context();
  }

  /// Returns the TLS settings of the API listener. If a CA is configured, mutual TLS is required.
  Tls forClients() {
    return loaded.authority() == null
        ? new Tls(this::context, Tls.Clients.ANY)
        : Tls.certified(() -> Objects.requireNonNull(loaded.authority()));
  }

  /// Returns the time until the certificate expires.
  double secondsLeft() {
    return Duration.between(clock.instant(), loaded.expiresAt()).toSeconds();
  }

  /// The length of the certificate's whole validity period.
  double lifetimeSeconds() {
    return loaded.lifetime().toSeconds();
  }

  /// The number of failed reloads.
  long failures() {
    return failures.get();
  }

  /// Reads the files again if they have changed.
  void look() {
    try {
      TlsContent content = files.read();
      if (!content.equals(loaded.content())) {
        loaded = load(content);
        log.atInfo()
            .addKeyValue("listener", listener)
            .addKeyValue("expires", loaded.expiresAt())
            .log("new certificate in use");
      }
      problem = "";
    } catch (IOException | GeneralSecurityException | RuntimeException e) {
      failures.incrementAndGet();
      String text = String.valueOf(e.getMessage());
      if (!text.equals(problem)) {
        problem = text;
        log.atError()
            .addKeyValue("listener", listener)
            .addKeyValue("reason", text)
            .log("the changed TLS files cannot be used; keeping the previous certificate");
      }
    }
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
