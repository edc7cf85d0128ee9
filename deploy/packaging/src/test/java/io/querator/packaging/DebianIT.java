package io.querator.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/// The life of the `.deb` on a Debian without Java, under a real systemd.
@Tag("packages")
@ResourceLock("packages")
final class DebianIT {
  private static final String SETTINGS = "/etc/querator/querator.yaml";

  @Test
  void keepsItemsThroughACrashAnUpgradeAndAPurge(@TempDir Path directory) throws IOException {
    try (Shell host = new Shell(directory);
        Container machine = boot(host);
        Shell shell = machine.shell()) {
      shell.repeat("systemctl is-active multi-user.target");
      install(shell);
      assertThat(shell.refused("querator queues create words")).contains("key");
      shell.run("export QUERATOR_API_KEY=$(cat /var/lib/querator/admin-key)");
      MainJob.produce(shell);
      assertConfined(shell);
      MainJob.assertLicences(shell, "/usr/lib/querator");

      shell.run("systemctl kill --kill-whom=main -s KILL querator");
      shell.repeat("systemctl show querator | grep -x NRestarts=1");
      awaitReady(shell);

      shell.run("echo '# mine' >>" + SETTINGS);
      install(shell);
      shell.run("grep mine " + SETTINGS);

      shell.run("dpkg --purge querator", "test ! -e /etc/querator", "test ! -e /usr/lib/querator");
      shell.refused("systemctl is-active querator");
      install(shell);
      MainJob.work(shell);
    }
  }

  @Test
  void theCommandsOfTheManualWorkAsPrinted(@TempDir Path directory) throws IOException {
    try (Shell host = new Shell(directory);
        Container machine = boot(host);
        Shell shell = machine.shell()) {
      shell.repeat("systemctl is-active multi-user.target");
      shell.run("cd /packages");

      for (PrintedCommand command : Transcript.installation("Debian and Ubuntu")) {
        shell.run(command.text());
        awaitReady(shell);
      }
    }
  }

  /// With the capability that systemd needs to confine a service.
  private static Container boot(Shell host) {
    host.run(
        "docker build -t querator-test-systemd - <\"$ROOT/deploy/packaging/src/test/resources/systemd.Dockerfile\"");
    return Container.start(
        host,
        "--network none --cap-add SYS_ADMIN --cgroupns private --tmpfs /run"
            + " -v \"$ROOT/target/packages:/packages:ro\" querator-test-systemd");
  }

  private static void install(Shell shell) {
    shell.run("dpkg -i /packages/*.deb", "systemctl is-enabled querator");
    awaitReady(shell);
  }

  private static void awaitReady(Shell shell) {
    shell.repeat("curl -fs localhost:2319/health/ready || ! journalctl -u querator");
  }

  private static void assertConfined(Shell shell) {
    String process = "/proc/" + shell.run("systemctl show -P MainPID querator");
    assertThat(shell.run("stat -c %U " + process)).isEqualTo("querator");
    assertThat(shell.run("cat " + process + "/mounts")).containsPattern(" / \\S+ ro,");
    assertThat(shell.run("stat -c '%a %U:%G' " + SETTINGS)).isEqualTo("640 root:querator");
    assertThat(shell.run("journalctl -u querator"))
        .contains("ready")
        .doesNotContain(shell.run("echo $QUERATOR_API_KEY"));
    shell.run("systemd-analyze security --threshold=20 querator");
  }
}
