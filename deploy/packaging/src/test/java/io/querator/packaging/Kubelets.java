package io.querator.packaging;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.querator.release.LastRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The Kubernetes cluster of `deploy/packaging/kubelets`, which ends with its [Shell].
///
/// The machines `node-2`, `node-3` and `node-4` run pods. The machine `node-1` runs the control
/// plane, PostgreSQL and the load, and is cordoned unless a test needs a spare machine.
final class Kubelets {
  static final String DATABASE_HOST = "10.200.0.1";

  private static final String SCRIPT = "\"$ROOT/deploy/packaging/kubelets\" \"$PWD/cluster\" ";

  private Kubelets() {}

  /// Starts the cluster with images of this build and of the last release, and points `helm`,
  /// `kubectl` and `on-node` at it.
  static void start(Shell shell) throws IOException, InterruptedException {
    assumeTrue(Files.isDirectory(Path.of("/sys/fs/cgroup/memory")), "the kubelets need cgroup v1");
    LastRelease release = LastRelease.of(Shell.ROOT);
    shell.registerLog("PostgreSQL", "postgres.log");
    shell.registerLog("the first kubelet", "cluster/node-1/kubelet.log");
    shell.run(
        "trap '" + SCRIPT + "down' EXIT",
        SCRIPT + "up",
        "PATH=$PWD/cluster/bin:$PATH",
        "sh \"$ROOT/deploy/packaging/src/test/resources/images.sh\" cluster %s %s '%s'"
            .formatted(Built.version(), release.version(), release.jar()));
    startDatabase(shell);
  }

  private static void startDatabase(Shell shell) {
    String asNobody =
        "on-node 1 env --chdir / setpriv --reuid nobody --regid nogroup --clear-groups ";
    shell.run(
        "on-node 1 install -d -o nobody /var/lib/postgres",
        asNobody + "initdb --no-sync --username user --encoding UTF8 /var/lib/postgres",
        "echo 'host all all all trust' >>cluster/node-1/lib/postgres/pg_hba.conf",
        asNobody
            + "setsid --fork postgres -D /var/lib/postgres -k '' -h %s >postgres.log 2>&1"
                .formatted(DATABASE_HOST));
    shell.repeat("on-node 1 pg_isready --username user --dbname postgres --host " + DATABASE_HOST);
  }

  /// Runs a statement as the database's administrator.
  static void sql(Shell shell, String statement) {
    shell.run("on-node 1 psql -h %s -U user postgres -c '%s'".formatted(DATABASE_HOST, statement));
  }

  /// Cuts a machine off from all others, and waits until Kubernetes has noticed. The machine's
  /// processes keep running.
  static void disconnect(Shell shell, String machine) {
    shell.run("on-node 1 ip link set " + machine + " down");
    shell.repeat("kubectl get node " + machine + " | grep NotReady");
  }

  static void reconnect(Shell shell, String machine) {
    shell.run("on-node 1 ip link set " + machine + " up");
    shell.repeat("kubectl get node " + machine + " | grep -w Ready");
  }
}
