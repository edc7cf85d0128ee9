package io.querator.benchmarks.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.cli.text.UsageException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// In a checkout whose launcher makes a jar that tells the commit.
final class OtherBuildIT {
  private static final String LAUNCHER =
      "#!/bin/sh\ncd \"$(dirname \"$0\")\"\nmkdir -p node/target\necho %s >node/target/querator.jar\n";

  @TempDir private Path temporary;
  private Path checkout;
  private Path parent;

  @BeforeEach
  void makeCheckout() throws Exception {
    checkout = Files.createDirectory(temporary.resolve("check out"));
    parent = temporary.resolve("parent");
    git("init", "--quiet");
    commit("first");
    git("tag", "v1");
    commit("second");
  }

  private void commit(String text) throws Exception {
    Path launcher = Files.writeString(checkout.resolve("querator"), LAUNCHER.formatted(text));
    assertThat(launcher.toFile().setExecutable(true)).isTrue();
    git("add", "querator");
    git("-c", "user.name=n", "-c", "user.email=e", "commit", "--quiet", "--message", text);
  }

  private void git(String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of("git", "-C", checkout.toString()));
    command.addAll(List.of(arguments));
    assertThat(new ProcessBuilder(command).inheritIO().start().waitFor()).isZero();
  }

  @Test
  void buildsAnotherCommitAndLeavesNothing() throws Exception {
    String commit = OtherBuild.commit(checkout, "v1");

    try (OtherBuild build = OtherBuild.of(checkout, commit, parent, _ -> {})) {
      assertThat(build.jar()).hasContent("first");
      assertThat(checkout.resolve("querator")).content().contains("second");
    }

    assertThat(parent).isEmptyDirectory();
  }

  @Test
  void saysThatThereIsNoSuchCommit() {
    assertThatThrownBy(() -> OtherBuild.commit(checkout, "v2"))
        .isInstanceOf(UsageException.class)
        .hasMessage("there is no commit 'v2' in " + checkout);
    assertThatThrownBy(() -> OtherBuild.commit(temporary, "v1")).isInstanceOf(UsageException.class);
  }
}
