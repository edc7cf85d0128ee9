package io.querator.service.ownership;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads how much processor time this process may use, and has used. The simulation replaces
/// [#available] and [#usedNanos], because their results differ in each run.
final class Processors {
  private static final Logger log = LoggerFactory.getLogger(Processors.class);

  private Processors() {}

  /// The JVM's own count rounds a quota up, and misses a move to another cgroup.
  static double available() {
    return Math.min(Runtime.getRuntime().availableProcessors(), quota(Path.of("/")));
  }

  static long usedNanos() {
    return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getProcessCpuTime();
  }

  /// Returns the lowest quota of the process's cgroup and its ancestors, in processors, or infinity
  /// if there is none. A container may see only the top of its path, which then has its quota.
  static double quota(Path root) {
    double lowest = Double.POSITIVE_INFINITY;
    for (String line : read(root.resolve("proc/self/cgroup")).lines().toList()) {
      String[] fields = line.split(":", 3);
      boolean v2 = fields[1].isEmpty();
      if (v2 || List.of(fields[1].split(",")).contains("cpu")) {
        Path mount = root.resolve(v2 ? "sys/fs/cgroup" : "sys/fs/cgroup/cpu");
        Path group = Path.of(mount + fields[2]).normalize();
        for (; group != null && group.startsWith(mount); group = group.getParent()) {
          lowest = Math.min(lowest, quotaOf(group, v2));
        }
      }
    }
    return lowest;
  }

  private static double quotaOf(Path group, boolean v2) {
    String limit =
        v2
            ? read(group.resolve("cpu.max"))
            : read(group.resolve("cpu.cfs_quota_us"))
                + " "
                + read(group.resolve("cpu.cfs_period_us"));
    if (!limit.matches("[1-9]\\d* [1-9]\\d*")) {
      return Double.POSITIVE_INFINITY; // An unlimited group has the quota "max" or -1.
    }
    String[] micros = limit.split(" ", 2);
    return Double.parseDouble(micros[0]) / Double.parseDouble(micros[1]);
  }

  private static String read(Path file) {
    try {
      return Files.exists(file) ? Files.readString(file).strip() : "";
    } catch (IOException e) {
      log.atDebug().addKeyValue("file", file).setCause(e).log("cannot read a processor quota");
      return "";
    }
  }
}
