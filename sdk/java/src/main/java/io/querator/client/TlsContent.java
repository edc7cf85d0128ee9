package io.querator.client;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/// A snapshot of the contents of [TlsFiles], compared by value. Each component is PEM text, or null
/// if its file is not configured. [#toString] hides the contents.
///
/// @param authority the certificates of the trusted certificate authorities (CAs)
public record TlsContent(
    @Nullable String authority, @Nullable String certificate, @Nullable String key) {
  private static final char[] NO_PASSWORD = new char[0];

  /// @throws GeneralSecurityException if a certificate or the key is invalid, or they do not match
  public SSLContext context() throws GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keyManagers(), trustManagers(), null);
    return context;
  }

  /// Returns the earliest expiry in the certificate chain, or empty if there is no certificate.
  ///
  /// @throws GeneralSecurityException as [#context]
  public Optional<Instant> expiresAt() throws GeneralSecurityException {
    return firstToExpire().map(one -> one.getNotAfter().toInstant());
  }

  /// The whole validity period of the certificate that [#expiresAt] refers to.
  ///
  /// @throws GeneralSecurityException as [#context]
  public Optional<Duration> lifetime() throws GeneralSecurityException {
    return firstToExpire()
        .map(
            one -> Duration.between(one.getNotBefore().toInstant(), one.getNotAfter().toInstant()));
  }

  private Optional<X509Certificate> firstToExpire() throws CertificateException {
    return certificate == null
        ? Optional.empty()
        : certificates(certificate).stream()
            .min(Comparator.comparing(X509Certificate::getNotAfter));
  }

  /// Returns key managers for a custom [SSLContext], or null if there is no certificate.
  ///
  /// @throws GeneralSecurityException as [#context]
  public KeyManager @Nullable [] keyManagers() throws GeneralSecurityException {
    if (certificate == null || key == null) {
      return null;
    }
    List<X509Certificate> chain = certificates(certificate);
    if (chain.isEmpty()) {
      throw new CertificateException("there is no certificate in the file of the certificate");
    }
    KeyStore store = emptyStore();
    store.setKeyEntry(
        "own",
        privateKey(key, chain.get(0).getPublicKey()),
        NO_PASSWORD,
        chain.toArray(Certificate[]::new));
    KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(store, NO_PASSWORD);
    return keys.getKeyManagers();
  }

  /// Returns trust managers for a custom [SSLContext], or null if no CA is configured.
  ///
  /// @throws GeneralSecurityException as [#context]
  public TrustManager @Nullable [] trustManagers() throws GeneralSecurityException {
    if (authority == null) {
      return null;
    }
    KeyStore store = emptyStore();
    for (X509Certificate one : certificates(authority)) {
      store.setCertificateEntry("authority-" + store.size(), one);
    }
    if (store.size() == 0) {
      throw new CertificateException("there is no certificate in the file of the authority");
    }
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
    return trust.getTrustManagers();
  }

  private static KeyStore emptyStore() throws GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    try {
      store.load(null, null);
    } catch (IOException e) {
      throw new GeneralSecurityException("an empty key store cannot be made", e);
    }
    return store;
  }

  private static PrivateKey privateKey(String pem, PublicKey certified)
      throws GeneralSecurityException {
    byte[] pkcs8 = pkcs8(pem, certified);
    try {
      PrivateKey own =
          KeyFactory.getInstance(certified.getAlgorithm())
              .generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
      if (fit(own, certified)) {
        return own;
      }
    } catch (GeneralSecurityException e) {
      throw new InvalidKeyException("the key does not fit the certificate", e);
    }
    throw new InvalidKeyException("the key does not fit the certificate");
  }

  private static byte[] pkcs8(String pem, PublicKey certified) throws InvalidKeyException {
    List<byte[]> keys = blocks(pem, "PRIVATE KEY");
    if (!keys.isEmpty()) {
      return keys.get(0);
    }
    keys = blocks(pem, "(?:RSA|EC) PRIVATE KEY");
    if (!keys.isEmpty()) {
      return Pkcs8.wrap(keys.get(0), certified);
    }
    throw new InvalidKeyException(
        "the key file has no unencrypted PEM key in PKCS #8, PKCS #1 or SEC 1 format; to decrypt a"
            + " key: openssl pkcs8 -topk8 -nocrypt -in OLD -out NEW");
  }

  /// Whether the keys form a pair, which is tested by creating and verifying a signature.
  private static boolean fit(PrivateKey own, PublicKey certified) throws GeneralSecurityException {
    Signature signature =
        Signature.getInstance(
            switch (certified.getAlgorithm()) {
              case "EC" -> "SHA256withECDSA";
              case "RSA" -> "SHA256withRSA";
              default -> certified.getAlgorithm();
            });
    signature.initSign(own);
    byte[] signed = signature.sign();
    signature.initVerify(certified);
    return signature.verify(signed);
  }

  private static List<X509Certificate> certificates(String pem) throws CertificateException {
    CertificateFactory factory = CertificateFactory.getInstance("X.509");
    List<X509Certificate> certificates = new ArrayList<>();
    for (byte[] block : blocks(pem, "CERTIFICATE")) {
      certificates.add(
          (X509Certificate) factory.generateCertificate(new ByteArrayInputStream(block)));
    }
    return certificates;
  }

  /// Returns the decoded contents of the PEM blocks of a type (RFC 7468).
  ///
  /// @param type a regular expression for the label
  private static List<byte[]> blocks(String pem, String type) {
    return Pattern.compile("-----BEGIN %1$s-----([^-]*)-----END %1$s-----".formatted(type))
        .matcher(pem)
        .results()
        .map(block -> Base64.getMimeDecoder().decode(block.group(1)))
        .toList();
  }

  @Override
  public String toString() {
    return "TlsContent";
  }
}
