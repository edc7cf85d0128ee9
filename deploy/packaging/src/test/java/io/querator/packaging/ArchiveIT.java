package io.querator.packaging;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

@Tag("packages")
@ResourceLock("packages")
final class ArchiveIT {
  @Test
  void needsNothingButAShell(@TempDir Path directory) throws IOException {
    try (Shell host = new Shell(directory);
        Container machine =
            Container.start(
                host,
                "--init --network none --user nobody -w /tmp -v \"$ROOT/target/packages:/packages:ro\" debian:bookworm-slim sleep 1h");
        Shell shell = machine.shell()) {
      shell.refused("command -v java || command -v mvn");
      shell.run("(cd /packages && sha256sum -c SHA256SUMS)", "ln -s /packages/*.tar.gz .");

      Transcript.type("Archive", shell);
      MainJob.assertLicences(shell, "querator");
      Transcript.type("Your first worker", shell);

      shell.run(
          "querator certs", "bash -c '. querator/completion/querator && complete -p querator'");
      for (String name : List.of("querator", "querator-cli")) {
        // fails if the cache does not fit where it lies now
        shell.run(
            "querator/runtime/bin/java -XX:AOTMode=on -XX:AOTCache=querator/%1$s.aot -jar $PWD/querator/%1$s.jar --version"
                .formatted(name));
      }
    }
  }
}
