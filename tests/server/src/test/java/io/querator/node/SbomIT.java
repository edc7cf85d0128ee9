package io.querator.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Test;

/// Needs a build with `-P sbom`, as that of CI.
final class SbomIT {
  private static final Path TARGET = Path.of("../../node/target");

  @Test
  void namesWhatANodeRunsWith() throws IOException {
    File sbom = TARGET.resolve("querator-sbom.json").toFile();
    File jar = TARGET.resolve("querator.jar").toFile();
    assumeThat(sbom.lastModified())
        .as("an SBOM of this build; see the profile sbom")
        .isGreaterThanOrEqualTo(jar.lastModified());

    List<String> named =
        new ObjectMapper()
            .readTree(sbom)
            .path("components")
            .valueStream()
            .map(SbomIT::libraryPath)
            .toList();

    assertThat(classPath(jar)).containsExactlyInAnyOrderElementsOf(named);
    assertThat(named).allSatisfy(library -> assertThat(TARGET.resolve(library)).isRegularFile());
  }

  /// The manifest decides what a node loads, because `lib` also keeps the jars of earlier builds.
  private static List<String> classPath(File jar) throws IOException {
    try (JarFile file = new JarFile(jar)) {
      return List.of(file.getManifest().getMainAttributes().getValue("Class-Path").split(" "));
    }
  }

  private static String libraryPath(JsonNode component) {
    return "lib/%s-%s.jar"
        .formatted(component.path("name").asText(), component.path("version").asText());
  }
}
