package io.querator.storage.mongo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.querator.storage.StorageException;
import io.querator.storage.TestIdentity;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A server that speaks TLS only, reached by URLs as users write them.
@OnServer
@Tag("long")
final class MongoTlsIT {
  @AutoClose private static TestMongoServer server;
  private static Path trusted;
  private static Path untrusted;

  @BeforeAll
  static void serveTls(@TempDir Path folder) throws Exception {
    TestIdentity identity = TestIdentity.of("127.0.0.1");
    trusted = identity.certificate();
    untrusted = TestIdentity.of("127.0.0.1").certificate();
    Path both =
        Files.writeString(
            folder.resolve("server.pem"),
            Files.readString(identity.key()) + Files.readString(trusted));
    server =
        new TestMongoServer(
            "--tlsMode=preferTLS",
            "--tlsCertificateKeyFile=" + both,
            "--tlsCAFile=" + trusted,
            "--tlsAllowConnectionsWithoutCertificates");
    server.run("{setParameter: 1, tlsMode: 'requireTLS'}");
    // On a busy machine the first handshake of a JVM takes longer than a store waits. A node tries
    // again, too.
    await()
        .atMost(Duration.ofMinutes(1))
        .ignoreException(StorageException.Unavailable.class)
        .untilAsserted(() -> open("sslmode=require"));
  }

  private static void open(String options) {
    String url = server.url() + "?" + options;
    try (MongoPartitionStore store =
        MongoPartitionStore.open(TestMongo.settings(url, Duration.ofSeconds(4)), null)) {
      assertThat(store.databaseTime()).isNotNull();
    }
  }

  @Test
  void verifiesTheServerByTheCertificateThatTheUrlNames() {
    open("tls=true&tlsCAFile=" + trusted);
    open("sslrootcert=" + trusted);
    open("sslmode=require");
    open("tls=true&tlsAllowInvalidCertificates=true");
  }

  @Test
  void refusesAServerThatNobodyVouchesFor() {
    for (String options :
        List.of("tlsCAFile=" + untrusted, "sslmode=require&sslrootcert=" + untrusted, "tls=true")) {
      assertThatThrownBy(() -> open(options))
          .isInstanceOf(StorageException.class)
          .hasMessageContaining("certificat");
    }
  }

  @Test
  void saysThatTheCertificateIsMissing() {
    assertThatThrownBy(() -> open("tlsCAFile=/no/such.crt"))
        .isInstanceOf(StorageException.Corrupt.class)
        .hasMessageContaining("/no/such.crt");
  }
}
