package io.querator.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/// Runs the chart's containers in Docker, with their variables and files, TLS, and the names of
/// their Services.
@Tag("packages")
@ResourceLock("packages")
final class PodsIT {
  private final String network = "querator-test-" + UUID.randomUUID();
  private final List<Container> containers = new ArrayList<>();
  private final Path directory;
  private final Release release;
  @AutoClose private final Shell host;

  PodsIT(@TempDir Path directory) throws IOException {
    this.directory = directory;
    host = new Shell(directory);
    release = Release.render(host, "--set tls.existingSecret=tls,cluster.tls.existingSecret=tls");
  }

  @BeforeEach
  void provideFilesAndDatabase() throws IOException {
    host.run(
        "mkdir -p etc/config etc/tls && ln -s tls etc/cluster-tls && ln -s tls.crt etc/tls/ca.crt",
        "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=querator -keyout etc/tls/tls.key -out etc/tls/tls.crt");
    Files.writeString(directory.resolve("etc/config/querator.yaml"), release.settingsFile());
    host.run("chmod -R a+rX etc", "docker network create --internal " + network);
    containers.add(
        Container.start(
            host,
            "--network "
                + network
                + " --network-alias database -e POSTGRES_PASSWORD=secret postgres:17"));
  }

  @AfterEach
  void removeAll() {
    containers.forEach(Container::close);
    host.run("docker network rm " + network);
  }

  @Test
  void formAClusterThatPassesItsTestAndNeedsNoVolumes() throws IOException {
    List<Container> nodes = List.of(node(0), node(1), node(2), node(3));
    nodes.forEach(Container::awaitHealthy);
    Container seed = nodes.getFirst();

    seed.stop();
    host.run("docker start " + seed.name());
    seed.awaitHealthy();

    host.repeat("docker exec " + seed.name() + " querator api /metrics | grep '^cluster_nodes 4'");
    Container test =
        pod("querator-test", release.test(), "", release.test().at("/command/2").asText());
    assertThat(host.run("docker logs --follow " + test.name()))
        .startsWith("produced, leased and completed");
  }

  private Container node(int index) throws IOException {
    return pod(
        "querator-" + index,
        release.node(),
        "--network-alias querator --network-alias querator-seed-"
            + index
            + " --tmpfs /tmp --tmpfs /var/lib/querator -e QUERATOR_JAVA_OPTS",
        "exec querator");
  }

  private Container pod(String name, JsonNode container, String flags, String command)
      throws IOException {
    Map<String, String> sources =
        Map.of(
            "metadata.name",
            name,
            "spec.nodeName",
            "machine-of-" + name,
            "status.podIP",
            "$(hostname -i)",
            "tls.crt",
            "$(cat /etc/querator/tls/tls.crt)",
            "database-url",
            "postgres://postgres:secret@database/postgres",
            "cluster-secret",
            "sixteen characters",
            "admin-key",
            Release.ADMIN_KEY);
    StringBuilder script = new StringBuilder();
    Release.environment(container, sources)
        .forEach((variable, value) -> script.append("export " + variable + "=\"" + value + "\"\n"));
    Files.writeString(directory.resolve(name), script.append(command));
    containers.add(
        Container.start(
            host,
            "--network %s --read-only --cap-drop ALL -v \"$PWD/etc:/etc/querator:ro\" %s --entrypoint sh querator:%s -c \"$(cat %s)\""
                .formatted(network, flags, Built.version(), name)));
    return containers.getLast();
  }
}
