package io.querator.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// `querator-cli.jar` names a part of the libraries, by a list in `pom.xml`.
final class CommandsJarIT {
  private static final Path JAR = NodeProcess.JAR.resolveSibling("querator-cli.jar");

  @Test
  void lacksNoLibraryOfTheNodeThatCommandsReferTo() throws IOException {
    assertThat(missingClasses(JAR)).isEqualTo(missingClasses(NodeProcess.JAR));
  }

  /// The build leaves the cache out if one command of the [CommandTraining] fails.
  @Test
  void hasRunTheUsualCommands() throws IOException, InterruptedException {
    Process java =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:AOTMode=on",
                "-XX:AOTCache=" + JAR.resolveSibling("querator-cli.aot"),
                "-jar",
                JAR.toString(),
                "--help")
            .redirectErrorStream(true)
            .start();

    assertThat(new String(java.getInputStream().readAllBytes(), UTF_8)).contains("usage:");
    assertThat(java.waitFor()).isZero();
  }

  /// What the modules of the commands refer to in vain, as jdeps tells it.
  private static String missingClasses(Path program) throws IOException {
    List<String> libraries = libraries(program);
    List<String> own =
        libraries.stream()
            .filter(jar -> jar.matches(".*/querator-(cli|client|protocol|webhook)-[^/]*"))
            .toList();
    assertThat(own).hasSize(4);
    Stream<String> options =
        Stream.of(
            "--missing-deps",
            "--multi-release=base",
            "--class-path=" + String.join(File.pathSeparator, libraries));
    StringWriter output = new StringWriter();
    int status =
        ToolProvider.findFirst("jdeps")
            .orElseThrow()
            .run(
                new PrintWriter(output),
                new PrintWriter(output),
                Stream.concat(options, own.stream()).toArray(String[]::new));
    assertThat(status).as("%s", output).isZero();
    return output.toString();
  }

  private static List<String> libraries(Path program) throws IOException {
    try (JarFile jar = new JarFile(program.toFile())) {
      String named = jar.getManifest().getMainAttributes().getValue(Attributes.Name.CLASS_PATH);
      return Stream.of(named.split(" ", -1))
          .map(library -> program.resolveSibling(library).toString())
          .toList();
    }
  }
}
