package io.querator.cli.connection;

import io.querator.cli.shell.Shell;
import io.querator.cli.text.UsageException;
import io.querator.client.TlsFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/// The options about TLS of every command that calls nodes.
public final class TlsOptions {
  private static final String WORK_AUTHORITY = "QUERATOR_WORK_TLS_AUTHORITY";
  private static final String WORK_CERTIFICATE = "QUERATOR_WORK_TLS_CERTIFICATE";
  private static final String WORK_KEY = "QUERATOR_WORK_TLS_KEY";

  @Option(
      names = "--tls-authority",
      paramLabel = "FILE",
      scope = ScopeType.INHERIT,
      order = 120,
      description =
          "the CA certificate (PEM) that verifies https:// nodes; default: Java's trust " + "store")
  private @Nullable Path authority;

  @Option(
      names = "--tls-certificate",
      paramLabel = "FILE",
      scope = ScopeType.INHERIT,
      order = 121,
      description = "the client certificate (PEM) for mutual TLS")
  private @Nullable Path certificate;

  @Option(
      names = "--tls-key",
      paramLabel = "FILE",
      scope = ScopeType.INHERIT,
      order = 122,
      description = "the private key (PEM) of the client certificate")
  private @Nullable Path key;

  /// Applies these options to all TLS connections of this process.
  public void makeDefault() {
    SSLContext.setDefault(load(over(Context.NO_FILES)));
  }

  /// Returns the variables that pass the paths on to a worker's programs, which may change their
  /// directory.
  static Map<String, String> workerVariables(TlsFiles files) {
    return Map.of(
        WORK_AUTHORITY,
        absolute(files.authority()),
        WORK_CERTIFICATE,
        absolute(files.certificate()),
        WORK_KEY,
        absolute(files.key()));
  }

  private static String absolute(@Nullable Path file) {
    return file == null ? "" : file.toAbsolutePath().toString();
  }

  /// Takes the files that no option names from the [#workerVariables].
  void useWorkerFiles(Shell shell) {
    authority = orVariable(authority, shell, WORK_AUTHORITY);
    certificate = orVariable(certificate, shell, WORK_CERTIFICATE);
    key = orVariable(key, shell, WORK_KEY);
  }

  private static @Nullable Path orVariable(@Nullable Path given, Shell shell, String variable) {
    return given == null ? shell.variable(variable).map(Path::of).orElse(null) : given;
  }

  /// Overrides the saved files with those given as options.
  TlsFiles over(TlsFiles saved) {
    return files(
        authority == null ? saved.authority() : authority,
        certificate == null ? saved.certificate() : certificate,
        key == null ? saved.key() : key);
  }

  static TlsFiles files(@Nullable Path authority, @Nullable Path certificate, @Nullable Path key) {
    try {
      return new TlsFiles(authority, certificate, key);
    } catch (IllegalArgumentException e) {
      throw new UsageException(String.valueOf(e.getMessage()));
    }
  }

  static SSLContext load(TlsFiles files) {
    try {
      return files.equals(Context.NO_FILES) ? SSLContext.getDefault() : files.reloadingContext();
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      throw new UsageException(String.valueOf(e.getMessage()));
    }
  }
}
