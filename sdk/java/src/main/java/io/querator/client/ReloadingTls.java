package io.querator.client;

import java.io.IOException;
import java.security.KeyManagementException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/// An `SSLContext` that delegates to a new context whenever its PEM files have changed.
/// Thread-safe.
///
/// Replacing only the key manager would not be enough, because a resumed session keeps the old
/// certificate. A new context has a new session cache, from which the connection pool also learns
/// that its connections are out of date.
final class ReloadingTls extends SSLContextSpi {
  /// How often the files are read while connections are reused. A new connection always reads them.
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  private final TlsFiles files;
  private final ReentrantLock reloading = new ReentrantLock();
  private TlsContent content;
  private String reportedProblem = "";
  private volatile SSLContext delegate;
  private volatile long checkedAtNanos = System.nanoTime();

  private ReloadingTls(TlsFiles files) throws IOException {
    this.files = files;
    this.content = files.read();
    this.delegate = files.context(content);
  }

  static SSLContext context(TlsFiles files) throws IOException {
    ReloadingTls spi = new ReloadingTls(files);
    return new SSLContext(spi, spi.delegate.getProvider(), spi.delegate.getProtocol()) {};
  }

  private SSLContext reloaded() {
    reloading.lock();
    try {
      checkedAtNanos = System.nanoTime();
      TlsContent latest = files.read();
      if (!latest.equals(content)) {
        content = latest;
        delegate = files.context(latest);
        reportedProblem = "";
      }
    } catch (IOException e) {
      if (!e.toString().equals(reportedProblem)) {
        reportedProblem = e.toString();
        System.getLogger(ReloadingTls.class.getPackageName())
            .log(System.Logger.Level.WARNING, "keeping the previous TLS files: " + e.getMessage());
      }
    } finally {
      reloading.unlock();
    }
    return delegate;
  }

  @Override
  protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random)
      throws KeyManagementException {
    throw new KeyManagementException("this context is initialized from " + files);
  }

  @Override
  protected SSLSocketFactory engineGetSocketFactory() {
    return reloaded().getSocketFactory();
  }

  @Override
  protected SSLServerSocketFactory engineGetServerSocketFactory() {
    return reloaded().getServerSocketFactory();
  }

  @Override
  protected SSLEngine engineCreateSSLEngine() {
    return reloaded().createSSLEngine();
  }

  @Override
  protected SSLEngine engineCreateSSLEngine(String host, int port) {
    return reloaded().createSSLEngine(host, port);
  }

  @Override
  protected SSLSessionContext engineGetServerSessionContext() {
    return delegate.getServerSessionContext();
  }

  @Override
  protected SSLSessionContext engineGetClientSessionContext() {
    boolean due = System.nanoTime() - checkedAtNanos >= CHECK_INTERVAL.toNanos();
    return (due ? reloaded() : delegate).getClientSessionContext();
  }
}
