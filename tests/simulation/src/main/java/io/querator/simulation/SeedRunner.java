package io.querator.simulation;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.querator.simulation.kernel.Scheduler;
import io.querator.simulation.rewrite.Folders;
import io.querator.simulation.rewrite.Image;
import io.querator.simulation.scenario.SeedFlags;
import io.querator.simulation.scenario.SeedMain;
import io.querator.simulation.scenario.SeedResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Runs each seed in a new JVM, because a run would also depend on the classes that an earlier one
/// has initialized.
///
/// @param reports gets a folder for each seed
record SeedRunner(Image image, SeedFlags flags, Path reports) {
  private static final ObjectMapper JSON = new ObjectMapper();

  /// A seed replays only with the same options, so the environment must not add any.
  private static final List<String> OPTION_VARIABLES =
      List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

  private static final List<String> JVM =
      List.of(
          "-Xms512m",
          "-Xmx2g",
          "-XX:+UseSerialGC",
          "-XX:ActiveProcessorCount=2",
          "-XX:+ExitOnOutOfMemoryError",
          // The optimizing compiler makes runs of this length slower.
          "-XX:TieredStopAtLevel=1",
          "-XX:ReservedCodeCacheSize=128m",
          // All identity hashes are equal, or the order of hash tables would differ between runs.
          "-XX:+UnlockExperimentalVMOptions",
          "-XX:hashCode=2",
          // The JDK would otherwise keep the threads of killed nodes, and all that they refer to.
          "-Djdk.trackAllThreads=false",
          // The cache of idle connections has a real thread.
          "-Dhttp.keepAlive=false",
          "-Duser.timezone=UTC",
          "-ea:io.querator...",
          "--add-opens=java.base/java.util=ALL-UNNAMED",
          "--add-opens=java.base/java.util.concurrent.atomic=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow");

  Path folder(long seed) {
    return reports.resolve("seed-" + seed);
  }

  /// A JVM that ends without a result counts as a violation.
  SeedResult run(long seed) throws IOException, InterruptedException {
    Path folder = folder(seed);
    Folders.delete(folder);
    Path errors = Files.createDirectories(folder).resolve("errors");
    List<String> command = new ArrayList<>(JVM);
    command.addFirst(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(image.jvmOptions());
    command.add("-D" + Scheduler.SEED_PROPERTY + "=" + seed);
    command.add(SeedMain.class.getName());
    command.addAll(flags.arguments());
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(errors.toFile());
    builder.environment().keySet().removeAll(OPTION_VARIABLES);
    int status = builder.start().waitFor();
    if (status != 0) {
      String text =
          "THE_RUN_COMPLETES: the JVM has ended with the status " + status + "; see " + errors;
      return new SeedResult(List.of(text), 0, 0, "none", 0);
    }
    return JSON.readValue(folder.resolve(SeedResult.FILE).toFile(), SeedResult.class);
  }
}
