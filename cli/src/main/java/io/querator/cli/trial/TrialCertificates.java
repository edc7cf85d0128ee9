package io.querator.cli.trial;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.querator.cli.shell.TrialException;
import io.querator.cli.text.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A CA and the certificates that it has signed, as PEM files created with the JDK's `keytool`.
public record TrialCertificates(Path directory) {
  private static final Pattern ADDRESS = Pattern.compile("[0-9.]+|[0-9A-Fa-f]*:[0-9A-Fa-f:.]*");
  private static final Pattern NAME = Pattern.compile("(\\*\\.)?[A-Za-z0-9_]([A-Za-z0-9._-]*)");
  private static final String DAYS = "365";

  /// The environment variable that passes the temporary key store's password to `keytool`.
  private static final String PASSWORD = "QUERATOR_CERTS_PASSWORD";

  /// A node acts as both a TLS server and a TLS client.
  private static final String NODE_USES = "eku=serverAuth,clientAuth";

  public Path authority() {
    return directory.resolve("authority.pem");
  }

  public Path nodeCertificate() {
    return directory.resolve("node.pem");
  }

  public Path nodeKey() {
    return directory.resolve("node-key.pem");
  }

  public Path clientCertificate() {
    return directory.resolve("client.pem");
  }

  public Path clientKey() {
    return directory.resolve("client-key.pem");
  }

  /// @param names the host names and IP addresses of nodes, in addition to the loopback addresses
  /// @throws UsageException if a name is invalid
  /// @throws TrialException if the files cannot be created, or already exist
  public static TrialCertificates make(Path directory, List<String> names)
      throws InterruptedException {
    String reached =
        Stream.concat(Stream.of("localhost", "127.0.0.1", "::1"), names.stream())
            .distinct()
            .map(TrialCertificates::alternative)
            .collect(Collectors.joining(","));
    TrialCertificates made = new TrialCertificates(directory);
    if (Files.exists(made.authority())) {
      throw new TrialException(made.authority() + " is there already", null);
    }
    String password = UUID.randomUUID().toString();
    try {
      Files.createDirectories(directory);
      Path store = directory.resolve("keys.p12");
      try {
        generate(store, password, "authority", "bc:c=ca:true", "ku:c=keyCertSign,cRLSign");
        generate(store, password, "node", "san=" + reached, NODE_USES);
        generate(store, password, "client", "eku=clientAuth");
        made.write(KeyStore.getInstance(store.toFile(), password.toCharArray()), password);
      } finally {
        Files.deleteIfExists(store);
      }
      return made;
    } catch (IOException | GeneralSecurityException e) {
      throw new TrialException("cannot make certificates in " + directory + ": " + e, e);
    }
  }

  private static String alternative(String name) {
    if (ADDRESS.matcher(name).matches()) {
      return "ip:" + name;
    }
    if (!NAME.matcher(name).matches()) {
      throw new UsageException("'" + name + "' is neither a host name nor an address");
    }
    return "dns:" + name;
  }

  private static void generate(Path store, String password, String alias, String... extensions)
      throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-J-XX:TieredStopAtLevel=1",
                "-J-XX:+UseSerialGC",
                "-genkeypair",
                "-alias",
                alias,
                "-dname",
                "CN=Querator trial " + alias,
                "-keyalg",
                "EC",
                "-groupname",
                "secp256r1",
                "-validity",
                DAYS,
                "-keystore",
                store.toString(),
                "-storetype",
                "PKCS12",
                "-storepass:env",
                PASSWORD));
    for (String extension : extensions) {
      command.addAll(List.of("-ext", extension));
    }
    if (!alias.equals("authority")) {
      command.addAll(List.of("-signer", "authority"));
    }
    ProcessBuilder keytool = new ProcessBuilder(command).redirectErrorStream(true);
    keytool.environment().put(PASSWORD, password);
    Process process = keytool.start();
    process.getOutputStream().close();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
    if (process.waitFor() != 0) {
      throw new IOException("keytool says: " + output);
    }
  }

  private void write(KeyStore keys, String password) throws IOException, GeneralSecurityException {
    write(authority(), "CERTIFICATE", keys.getCertificate("authority").getEncoded());
    for (String alias : List.of("node", "client")) {
      Certificate certificate = keys.getCertificate(alias);
      write(directory.resolve(alias + ".pem"), "CERTIFICATE", certificate.getEncoded());
      Path key = directory.resolve(alias + "-key.pem");
      Files.createFile(key);
      if (Files.getFileStore(key).supportsFileAttributeView("posix")) {
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
      }
      write(key, "PRIVATE KEY", keys.getKey(alias, password.toCharArray()).getEncoded());
    }
  }

  private static void write(Path file, String type, byte[] content) throws IOException {
    String base64 = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
    Files.writeString(
        file,
        "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n".formatted(type, base64),
        StandardOpenOption.CREATE,
        StandardOpenOption.WRITE);
  }

  /// Describes the files and how to use them.
  public String text() {
    return """
    %1$s vouches for %2$s and %3$s, whose keys lie beside them. To try them:

    ./querator --tls-certificate %2$s --tls-key %4$s
    curl --cacert %1$s https://localhost:2319/health\
    """
        .formatted(authority(), nodeCertificate(), clientCertificate(), nodeKey());
  }
}
