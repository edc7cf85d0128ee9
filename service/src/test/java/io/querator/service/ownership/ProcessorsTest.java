package io.querator.service.ownership;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ProcessorsTest {
  @TempDir Path root;

  @Test
  void findsNoQuotaWithoutCgroups() {
    assertThat(Processors.quota(root)).isInfinite();
  }

  @Test
  void takesTheLowestQuotaAmongTheAncestorsInVersion2() throws IOException {
    write("proc/self/cgroup", "0::/pods/pod:1/node");
    write("sys/fs/cgroup/pods/cpu.max", "400000 100000");
    write("sys/fs/cgroup/pods/pod:1/cpu.max", "50000 100000");
    write("sys/fs/cgroup/pods/pod:1/node/cpu.max", "max 100000");

    assertThat(Processors.quota(root)).isEqualTo(0.5);
  }

  @Test
  void followsAMoveAndAChangedQuotaInVersion1() throws IOException {
    limit("", -1);
    limit("small", 5_000);
    write("proc/self/cgroup", "3:cpuset:/small\n1:cpu,cpuacct:/\n0::/");
    assertThat(Processors.quota(root)).isInfinite();

    write("proc/self/cgroup", "3:cpuset:/\n1:cpu,cpuacct:/small\n0::/");
    assertThat(Processors.quota(root)).isEqualTo(0.25);

    limit("small", 30_000);
    assertThat(Processors.quota(root)).isEqualTo(1.5);
  }

  @Test
  void findsTheQuotaOfAContainerThatSeesOnlyItsOwnGroup() throws IOException {
    write("proc/self/cgroup", "1:cpu:/docker/0123abc");
    limit("", 10_000);

    assertThat(Processors.quota(root)).isEqualTo(0.5);
  }

  @Test
  void measuresThisProcess() {
    assertThat(Processors.usedNanos()).isPositive();
    assertThat(Processors.available())
        .isPositive()
        .isLessThanOrEqualTo(Runtime.getRuntime().availableProcessors());
  }

  private void limit(String group, int quotaMicros) throws IOException {
    write("sys/fs/cgroup/cpu/" + group + "/cpu.cfs_quota_us", Integer.toString(quotaMicros));
    write("sys/fs/cgroup/cpu/" + group + "/cpu.cfs_period_us", "20000");
  }

  private void write(String path, String text) throws IOException {
    Path file = root.resolve(path);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text + "\n");
  }
}
