package io.querator.node;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.querator.cli.trial.TrialCertificates;
import io.querator.client.ClientSettings;
import io.querator.client.Outcome;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.TlsFiles;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueuesInfoRequest;
import io.querator.client.work.NewItem;
import io.querator.client.work.Producer;
import io.querator.storage.TestDirectories;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The trial of the manual, with the commands as users type them.
@Tag("long")
final class TlsNodeIT {
  private final Path directory = TestDirectories.create("tls");

  TlsNodeIT() throws IOException {}

  private String run(int status, String... arguments) throws IOException, InterruptedException {
    try (NodeProcess process =
        NodeProcess.run(directory, List.of(), Map.of(), List.of(arguments))) {
      assertThat(process.awaitEnd()).as(process.output()).isEqualTo(status);
      return process.output();
    }
  }

  @Test
  void servesClientsAndCommandsThatTrustItsAuthority() throws IOException, InterruptedException {
    assertThat(run(0, "certs", "queue.example.com", "10.0.0.1")).contains("--cacert certs/auth");
    assertThat(run(1, "certs")).contains("certs/authority.pem is there already");
    assertThat(run(2, "certs", "a b")).contains("'a b' is neither a host name nor an address");
    Path authority = directory.resolve("certs/authority.pem");

    try (NodeProcess node =
        NodeProcess.start(
                directory, "--tls-certificate=certs/node.pem", "--tls-key=certs/node-key.pem")
            .awaitReady()) {
      URI uri = URI.create("https://localhost:" + node.port());
      try (QueratorClient client = client(node, new TlsFiles(authority, null, null))) {
        client.createQueue(queue("orders"));
      }

      assertThat(node.output()).contains("is ready at https://localhost:" + node.port());
      assertThat(
              run(
                  0,
                  "partitions",
                  "list",
                  "orders",
                  "--url",
                  uri.toString(),
                  "--tls-authority",
                  "certs/authority.pem"))
          .contains("PARTITION");
      assertThat(run(5, "queues", "--url", uri.toString())).contains("PKIX path building failed");
    }
  }

  @Test
  void asksForCertificatesAndTakesANewAuthorityWithoutARestart()
      throws IOException, InterruptedException {
    TrialCertificates used = TestCertificates.FIRST.copy();
    TrialCertificates next = TestCertificates.SECOND.copy();
    try (NodeProcess node =
            NodeProcess.start(
                    directory,
                    "--storage=memory",
                    "--tls-certificate=" + used.nodeCertificate(),
                    "--tls-key=" + used.nodeKey(),
                    "--tls-client-authority=" + used.authority())
                .awaitReady();
        QueratorClient stranger = client(node, new TlsFiles(used.authority(), null, null));
        QueratorClient before = client(node, used);
        QueratorClient after = client(node, next);
        QueratorClient reloading = client(node, clientFiles(used).reloadingContext())) {
      assertThatThrownBy(() -> stranger.createQueue(queue("a")))
          .hasMessageContaining("client certificate is required");
      before.createQueue(queue("a"));
      reloading.createQueue(queue("b"));
      assertFailsAtOnceWithoutTrust(after);

      Files.copy(next.authority(), used.authority(), REPLACE_EXISTING);
      Files.copy(next.nodeCertificate(), used.nodeCertificate(), REPLACE_EXISTING);
      Files.copy(next.nodeKey(), used.nodeKey(), REPLACE_EXISTING);
      Files.copy(next.clientCertificate(), used.clientCertificate(), REPLACE_EXISTING);
      Files.copy(next.clientKey(), used.clientKey(), REPLACE_EXISTING);

      await()
          .atMost(Duration.ofMinutes(1))
          .ignoreExceptions()
          .until(() ->
              after
                  .queueInfo(QueuesInfoRequest.newBuilder().setQueueName("a").build())
                  .hasCreatedAt());
      assertThat(node.output()).contains("new certificate in use");
      await()
          .atMost(Duration.ofMinutes(1))
          .ignoreExceptions()
          .until(() -> reloading.backlog("b").getQueueName().equals("b"));
      assertThat(node.signal("TERM").awaitEnd()).isZero();
    }
  }

  private static QueratorClient client(NodeProcess node, TrialCertificates made)
      throws IOException {
    return client(node, clientFiles(made));
  }

  private static TlsFiles clientFiles(TrialCertificates made) {
    return new TlsFiles(made.authority(), made.clientCertificate(), made.clientKey());
  }

  private static void assertFailsAtOnceWithoutTrust(QueratorClient client) {
    long begunNanos = System.nanoTime();
    try (Producer producer = Producer.to(client, "a")) {
      assertThatThrownBy(() -> producer.produce(NewItem.text("x")))
          .hasMessageContaining("its certificate cannot be verified")
          .isInstanceOfSatisfying(
              QueratorException.class,
              e -> assertThat(e.outcome()).isEqualTo(Outcome.NOT_EXECUTED));
    }
    assertThat(Duration.ofNanos(System.nanoTime() - begunNanos))
        .isLessThan(client.settings().requestTimeout().dividedBy(2));
  }

  private static QueratorClient client(NodeProcess node, TlsFiles files) throws IOException {
    return client(node, files.context());
  }

  private static QueratorClient client(NodeProcess node, SSLContext tls) {
    URI uri = URI.create("https://localhost:" + node.port());
    return new QueratorClient(ClientSettings.builder(List.of(uri)).tls(tls).build());
  }

  private static QueueInfo queue(String name) {
    return QueueInfo.newBuilder()
        .setQueueName(name)
        .setLeaseTimeout("1m")
        .setExpireTimeout("24h")
        .setRequestedPartitions(1)
        .build();
  }
}
