package io.querator.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Values with Lombok's classes, and with the oldest and the newest libraries.
final class JavaValuesIT {
  @TempDir private Path directory;

  @Test
  void arriveOrAreRefusedWithEachJackson() throws Exception {
    String classes = directory + File.pathSeparator + Sdk.classPath();
    List<String> javac = new ArrayList<>();
    javac.add(Path.of(System.getProperty("java.home"), "bin", "javac").toString());
    Nodes.JVM.forEach(option -> javac.add("-J" + option));
    javac.addAll(List.of("-proc:full", "-parameters", "-d", directory.toString()));
    run(javac, "target/lombok/*" + File.pathSeparator + classes, "src/test/programs/Values.java");

    String oldest = run(Nodes.java(), "target/oldest/*" + File.pathSeparator + classes, "Values");
    String newest = run(Nodes.java(), classes, "Values");

    assertThat(oldest).contains("Jackson 3.1.", "target/oldest/protobuf-java.jar");
    assertThat(List.of(oldest, newest))
        .allSatisfy(output ->
            assertThat(output)
                .contains(
                    "Parcel[kilos=30, at=2027-01-01T00:30+01:00, floor=0]",
                    "Basket(items=[book])",
                    "Label(postCode=10115, copies=2)",
                    "on Built, as from Lombok's @Jacksonized, so add a public constructor",
                    "Advised(name=box, count=1)",
                    "Gift(euros=17, isGift=true, isVIP=true)",
                    "Jackson 2's JsonNode, so use tools.jackson.databind.JsonNode",
                    "Tree[tree=[1]]",
                    "value.items would not arrive as it was sent")
                .doesNotContain("Cart(items"));
  }

  private String run(List<String> tool, String classPath, String target) throws Exception {
    List<String> command = new ArrayList<>(tool);
    command.addAll(List.of("-cp", classPath, target));
    Path log = directory.resolve("output.log");
    Process process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      assertThat(process.waitFor(Patience.LIMIT.multipliedBy(3))).as("has ended").isTrue();
    } finally {
      process.destroyForcibly();
    }
    assertThat(process.exitValue()).as(Files.readString(log)).isZero();
    return Files.readString(log);
  }
}
