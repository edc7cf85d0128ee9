package io.querator.runner;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TemporaryDirectoryTest {
  @TempDir private Path parent;

  @Test
  void deletesWhatACommandHasLeft() throws Exception {
    TemporaryDirectory temporary = TemporaryDirectory.in(parent, new Random(1));
    ProcessBuilder command = new ProcessBuilder("sh", "-c", "mkdir -p \"${TMPDIR:?}/left/behind\"");
    temporary.exportTo(command.environment());
    assertThat(command.start().waitFor()).isZero();
    assertThat(temporary.path()).isNotEmptyDirectory();

    temporary.delete(List.of());

    assertThat(parent).isEmptyDirectory();
  }

  @Test
  void deletesWhatAServerWritesWhileItShutsDown() throws Exception {
    TemporaryDirectory temporary = TemporaryDirectory.in(parent, new Random(1));
    String script =
        """
        trap 'sleep 0.3; mkdir -p "${TMPDIR:?}/last/words"; exit 0' TERM
        echo ready
        while :; do sleep 0.05; done
        """;
    ProcessBuilder command = new ProcessBuilder("sh", "-c", script);
    temporary.exportTo(command.environment());
    Process server = command.start();
    assertThat(server.inputReader().readLine()).isEqualTo("ready");

    temporary.delete(List.of(server.toHandle()));

    assertThat(server.waitFor()).isZero();
    assertThat(parent).isEmptyDirectory();
  }

  @Test
  void givesEachRunItsOwnDirectoryThatOtherUsersCanWriteTo() throws Exception {
    Path first = TemporaryDirectory.in(parent, new Random(1)).path();

    Path second = TemporaryDirectory.in(parent, new Random(1)).path();

    assertThat(second).isNotEqualTo(first);
    assertThat(Files.getPosixFilePermissions(second)).contains(PosixFilePermission.values());
  }

  @Test
  void keepsTheUsersOptionsForMaven() {
    Map<String, String> environment = new HashMap<>(Map.of("MAVEN_OPTS", "-Xmx1g"));

    new TemporaryDirectory(parent).exportTo(environment);

    assertThat(environment).containsEntry("MAVEN_OPTS", "-Xmx1g -Djava.io.tmpdir=" + parent);
  }
}
