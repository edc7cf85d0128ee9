package io.querator.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that the checkout has one version, and runs `bin/set-version` in a copy of its files.
final class VersionIT {
  private static final String CHECK = "bin/set-version --check";
  private static final String CHANGES = "git diff --name-only";

  private Shell shell;

  @BeforeEach
  void open(@TempDir Path directory) throws IOException {
    shell = new Shell(directory);
  }

  @AfterEach
  void close() throws IOException {
    shell.close();
  }

  /// Copies every file that mentions the current number, and sets the version of the copy.
  private void copyAt(String version) {
    shell.run(
        "number=$(sed -n 's|^  <version>\\([0-9.]*\\).*|\\1|p' \"$ROOT/pom.xml\")",
        "(cd \"$ROOT\" && { git grep -IlF \"$number\"; echo bin/set-version; } | sort -u | tar -cf - -T -) | tar -xf -",
        "git init -q && bin/set-version " + version + " && git add -A");
  }

  @Test
  void everyFileAgreesWithTheRootPom() {
    assertThat(shell.run("\"$ROOT\"/" + CHECK)).isEmpty();
  }

  @Test
  void aReleaseHasAPlainVersionEverywhere() {
    copyAt("90.1.0-SNAPSHOT");

    shell.run("bin/set-version 90.1.0");

    assertThat(shell.run("git grep -hF 90.1.0"))
        .contains(
            "<version>90.1.0</version>",
            "appVersion: 90.1.0\n",
            "version = \"90.1.0\"",
            "\"version\": \"90.1.0\"",
            "\"querator-java/90.1.0\"")
        .doesNotContain("SNAPSHOT", "dev");
  }

  @Test
  void theNextSnapshotLeavesOtherMentionsOfTheReleaseAlone() {
    copyAt("90.1.0");
    shell.run(
        "echo 'Since 90.1.0.' >>docs/getting-started/install.md",
        "printf '<artifactId>other</artifactId>\\n<version>90.1.0</version>\\n' >>pom.xml",
        "printf '\"node_modules/other\": {\\n\"version\": \"90.1.0\"\\n' >>sdk/typescript/package-lock.json");

    shell.run("bin/set-version 90.2.0-SNAPSHOT", CHECK);

    assertThat(shell.run("git grep -hF 90.1.0").lines())
        .containsExactly("Since 90.1.0.", "<version>90.1.0</version>", "\"version\": \"90.1.0\"");
    assertThat(shell.run("git grep -hF 90.2.0"))
        .contains(
            "<version>90.2.0-SNAPSHOT</version>",
            "version = \"90.2.0.dev0\"",
            "\"version\": \"90.2.0-dev.0\"",
            "\"querator-python/90.2.0\"",
            "\"querator-typescript/90.2.0\"");
  }

  @Test
  void refusesABadVersion() {
    copyAt("90.1.0-SNAPSHOT");

    for (String bad :
        new String[] {"", "''", "1.2", "v1.2.0", "1.02.0", "1.2.0-rc1", "9.2.0.dev0", "1.2.0 x"}) {
      assertThat(shell.refused("bin/set-version " + bad)).contains("like 1.2.0 for a release");
    }
    assertThat(shell.run(CHANGES)).isEmpty();
  }

  @Test
  void changesNothingIfAListedFileHasLostItsVersion() {
    copyAt("90.1.0-SNAPSHOT");
    shell.run("echo >sdk/java/README.md && rm deploy/helm/Chart.yaml && git add -A");

    assertThat(shell.refused("bin/set-version 90.1.0"))
        .contains("no version in sdk/java/README.md", "deploy/helm/Chart.yaml does not exist");
    assertThat(shell.run(CHANGES)).isEmpty();
  }

  @Test
  void theCheckNamesFilesThatDisagreeOrRepeatTheVersion() {
    copyAt("90.1.0-SNAPSHOT");
    shell.run(
        "echo 'version = \"90.0.0\"' >sdk/python/pyproject.toml",
        "echo 'pip install querator==90.1.0.dev0' >new.md",
        "echo 'Download 90.1.0-SNAPSHOT.' >>sdk/java/README.md",
        "git add -u");

    assertThat(shell.refused(CHECK))
        .hasLineCount(3)
        .contains("pyproject.toml disagrees", "new.md repeats", "sdk/java/README.md repeats");
    assertThat(shell.run(CHANGES)).isEmpty();
  }

  @Test
  void aReleaseNeedsItsDateInTheChangelog() {
    copyAt("90.1.0");

    assertThat(shell.refused(CHECK)).contains("CHANGELOG.md");

    shell.run("echo '## 90.1.0 (2030-01-31)' >>CHANGELOG.md");
    assertThat(shell.run(CHECK)).isEmpty();
  }
}
