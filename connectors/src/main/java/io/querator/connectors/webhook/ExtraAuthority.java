package io.querator.connectors.webhook;

import static java.util.Objects.requireNonNull;

import io.querator.client.TlsFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/// Creates TLS settings that trust a private certificate authority in addition to Java's.
public final class ExtraAuthority {
  private ExtraAuthority() {}

  /// @param pem a file with one or more CA certificates
  /// @throws GeneralSecurityException if it has no valid certificate
  public static SSLContext context(Path pem) throws IOException, GeneralSecurityException {
    TrustManagerFactory standard =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    standard.init((KeyStore) null);
    KeyStore all = KeyStore.getInstance(KeyStore.getDefaultType());
    all.load(null, null);
    add(standard.getTrustManagers(), all);
    add(requireNonNull(new TlsFiles(pem, null, null).read().trustManagers()), all);
    TrustManagerFactory both =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    both.init(all);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, both.getTrustManagers(), null);
    return context;
  }

  private static void add(TrustManager[] managers, KeyStore store) throws GeneralSecurityException {
    for (TrustManager manager : managers) {
      if (manager instanceof X509TrustManager trusted) {
        for (X509Certificate authority : trusted.getAcceptedIssuers()) {
          store.setCertificateEntry("authority-" + store.size(), authority);
        }
      }
    }
  }
}
