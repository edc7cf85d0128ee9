package io.querator.client;

import io.querator.client.text.NotTextException;
import io.querator.client.text.TextReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// The PEM files of a TLS client or server.
///
/// @param authority the CA certificates for verifying the peer, or null for the JVM's trust store
/// @param certificate this side's certificate followed by any intermediates, or null for none
/// @param key the certificate's unencrypted private key, in PKCS #8, PKCS #1 or SEC 1 format
public record TlsFiles(@Nullable Path authority, @Nullable Path certificate, @Nullable Path key) {
  public TlsFiles {
    if ((certificate == null) != (key == null)) {
      throw new IllegalArgumentException("a certificate and its key go together: one is missing");
    }
  }

  /// Creates a context from the files, for example for [ClientSettings.Builder#tls].
  ///
  /// @throws IOException if a file cannot be read or used; the message says which and why
  public SSLContext context() throws IOException {
    return context(read());
  }

  SSLContext context(TlsContent content) throws IOException {
    try {
      return content.context();
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new IOException("cannot use " + this + ": " + e.getMessage(), e);
    }
  }

  /// Like [#context], but for a client that outlives its certificates: when the files change, it
  /// reconnects with the new ones. While they are unusable, as in the middle of a replacement, it
  /// keeps the previous ones.
  ///
  /// @throws IOException if the files cannot be read or used now
  public SSLContext reloadingContext() throws IOException {
    return ReloadingTls.context(this);
  }

  /// Reads the current contents of the files.
  ///
  /// @throws IOException if a file cannot be read. The message names the file
  public TlsContent read() throws IOException {
    return new TlsContent(text(authority), text(certificate), text(key));
  }

  private static @Nullable String text(@Nullable Path file) throws IOException {
    try {
      return file == null ? null : TextReader.decode(Files.readAllBytes(file));
    } catch (NotTextException e) {
      throw new IOException("cannot read " + file + ", which must be in PEM format: " + e, e);
    } catch (IOException e) {
      throw new IOException("cannot read " + file + ": " + e, e);
    }
  }
}
