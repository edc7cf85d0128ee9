package io.querator.benchmarks.features;

import io.querator.benchmarks.harness.NodeGroup;
import io.querator.cli.process.ChildNode;
import io.querator.cli.process.ProcessTimes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Reads a node's processor time and memory from Linux's `/proc`.
///
/// @param compilers the directories of the JIT compiler's threads
record NodeProcess(ChildNode node, List<Path> compilers) {
  /// Without this option, the JVM ends idle compiler threads, and their times are lost.
  static final String FIXED_COMPILERS = "-XX:-UseDynamicNumberOfCompilerThreads";

  /// @param node a node that is ready, and has the option [#FIXED_COMPILERS]
  static NodeProcess of(ChildNode node) throws IOException {
    List<Path> compilers = new ArrayList<>();
    try (var threads = Files.newDirectoryStream(proc(node).resolve("task"))) {
      for (Path thread : threads) {
        if (isCompiler(thread)) {
          compilers.add(thread);
        }
      }
    }
    return new NodeProcess(node, List.copyOf(compilers));
  }

  private static boolean isCompiler(Path thread) throws IOException {
    try {
      return Files.readString(thread.resolve("comm")).contains("CompilerThre");
    } catch (IOException e) {
      if (Files.exists(thread)) {
        throw e;
      }
      return false; // The thread has ended.
    }
  }

  private static Path proc(ChildNode node) {
    return Path.of("/proc", Long.toString(node.pid()));
  }

  /// Leaves out the JIT compiler, which takes up to half of a node's time in its first minutes.
  Duration cpu() throws IOException {
    Duration time = ProcessTimes.family(node.pid()).orElseThrow(() -> NodeGroup.unreadable(node));
    for (Path thread : compilers) {
      String statistics = Files.readString(thread.resolve("schedstat"));
      time = time.minusNanos(Long.parseLong(statistics.substring(0, statistics.indexOf(' '))));
    }
    return time;
  }

  long peakResidentMebibytes() throws IOException {
    return Files.readAllLines(proc(node).resolve("status")).stream()
        .filter(line -> line.startsWith("VmHWM:"))
        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) / 1024)
        .findFirst()
        .orElseThrow(() -> NodeGroup.unreadable(node));
  }
}
