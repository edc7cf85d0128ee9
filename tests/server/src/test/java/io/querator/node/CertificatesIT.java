package io.querator.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.querator.cli.trial.TrialCertificates;
import io.querator.client.TlsFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("long")
final class CertificatesIT {

  private static void copy(Path from, Path to) throws IOException {
    Files.copy(from, to, StandardCopyOption.REPLACE_EXISTING);
  }

  @Test
  void usesChangedFilesOnceTheyFitTogether() throws IOException, InterruptedException {
    TrialCertificates used = TestCertificates.FIRST.copy();
    TrialCertificates next = TestCertificates.SECOND.copy();
    TlsFiles files = new TlsFiles(used.authority(), used.nodeCertificate(), used.nodeKey());
    try (Certificates certificates = new Certificates("api", files, InstantSource.system())) {
      SSLContext first = certificates.context();
      assertThat(certificates.secondsLeft())
          .isBetween((double) Duration.ofDays(363).toSeconds(), 365.0 * 86_400);

      certificates.look();
      copy(next.nodeCertificate(), used.nodeCertificate());
      certificates.look();
      assertThat(certificates.context()).isSameAs(first);
      assertThat(certificates.failures()).isEqualTo(1);

      copy(next.nodeKey(), used.nodeKey());
      certificates.look();
      assertThat(certificates.context()).isNotSameAs(first);
      assertThat(certificates.failures()).isEqualTo(1);

      Files.delete(used.nodeKey());
      certificates.look();
      assertThat(certificates.failures()).isEqualTo(2);
    }
  }

  @ParameterizedTest
  @CsvSource({"UTF-8", "UTF-16LE", "UTF-16BE"})
  void readsFilesAsWindowsToolsWriteThem(String charset) throws IOException, InterruptedException {
    TrialCertificates made = TestCertificates.FIRST.copy();
    for (Path file : List.of(made.authority(), made.nodeCertificate(), made.nodeKey())) {
      Files.write(
          file, ("\uFEFF" + Files.readString(file).replace("\n", "\r\n")).getBytes(charset));
    }

    TlsFiles files = new TlsFiles(made.authority(), made.nodeCertificate(), made.nodeKey());
    try (Certificates certificates = new Certificates("api", files, InstantSource.system())) {
      assertThat(certificates.secondsLeft()).isPositive();
    }
  }

  @Test
  void saysWhyFilesCannotBeUsed() throws IOException, InterruptedException {
    TrialCertificates made = TestCertificates.FIRST.copy();
    Path certificate = made.nodeCertificate();
    Path empty = Files.createFile(made.directory().resolve("empty.pem"));
    Path none = made.directory().resolve("none.pem");

    assertRefused(new TlsFiles(null, certificate, made.clientKey()), "key does not fit");
    assertRefused(new TlsFiles(null, certificate, certificate), "openssl pkcs8 -topk8");
    assertRefused(new TlsFiles(null, made.nodeKey(), made.nodeKey()), "no certificate in");
    assertRefused(new TlsFiles(empty, certificate, made.nodeKey()), "authority");
    assertRefused(new TlsFiles(null, certificate, none), "cannot read " + none);
    Path unmarked =
        Files.write(
            certificate.resolveSibling("unmarked.pem"),
            Files.readString(certificate).getBytes(StandardCharsets.UTF_16LE));
    assertRefused(new TlsFiles(null, unmarked, made.nodeKey()), "line 1 is not text in UTF-8");
  }

  @ParameterizedTest
  @CsvSource({
    "ecparam -genkey -name prime256v1 -noout, EC PRIVATE KEY",
    "ecparam -genkey -name secp384r1, EC PARAMETERS",
    "ecparam -genkey -name secp521r1 -noout, EC PRIVATE KEY",
    "genrsa -traditional 2048, RSA PRIVATE KEY",
    "genpkey -algorithm ed25519, PRIVATE KEY"
  })
  void readsKeysAsOpenSslWritesThem(String generate, String label, @TempDir Path directory)
      throws IOException, InterruptedException {
    openssl(directory, generate + " >key.pem");
    openssl(directory, generate + " >other.pem");
    openssl(directory, "req -x509 -days 6 -subj /CN=localhost -key key.pem -out certificate.pem");
    openssl(directory, "pkey -aes128 -passout pass:secret -in key.pem -out encrypted.pem");
    Path certificate = directory.resolve("certificate.pem");
    assertThat(directory.resolve("key.pem")).content().startsWith("-----BEGIN " + label);

    TlsFiles files = new TlsFiles(null, certificate, directory.resolve("key.pem"));
    try (Certificates certificates = new Certificates("api", files, InstantSource.system())) {
      assertThat(certificates.lifetimeSeconds()).isCloseTo(6 * 86_400, within(60.0));
    }
    assertRefused(new TlsFiles(null, certificate, directory.resolve("other.pem")), "does not fit");
    assertRefused(new TlsFiles(null, certificate, directory.resolve("encrypted.pem")), "decrypt");
  }

  @Test
  void refusesATraditionalKeyThatIsEncryptedOrOfAnotherAlgorithm(@TempDir Path directory)
      throws IOException, InterruptedException {
    openssl(directory, "ecparam -genkey -name prime256v1 -out ec.pem");
    openssl(directory, "ec -aes128 -passout pass:secret -in ec.pem -out encrypted.pem");
    openssl(directory, "genrsa -traditional -out rsa.pem 2048");
    openssl(directory, "req -x509 -subj /CN=localhost -key ec.pem -out certificate.pem");
    Path certificate = directory.resolve("certificate.pem");

    assertRefused(new TlsFiles(null, certificate, directory.resolve("encrypted.pem")), "decrypt");
    assertRefused(new TlsFiles(null, certificate, directory.resolve("rsa.pem")), "does not fit");
  }

  private static void openssl(Path directory, String arguments)
      throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder("sh", "-c", "openssl " + arguments)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
  }

  private static void assertRefused(TlsFiles files, String why) {
    assertThatThrownBy(() -> new Certificates("api", files, InstantSource.system()))
        .isInstanceOf(StartException.class)
        .hasMessageContaining("cannot use the TLS files of the api listener: ")
        .hasMessageContaining(why);
  }
}
