package io.querator.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.nio.file.Path;

/// Types the commands with which a user of `querator demo` finishes its two stuck workflows.
public final class DemoRepair {
  private DemoRepair() {}

  public static void walk(URI demo, Path home) {
    User user = User.of(demo, home);
    String broken = " videos.publish --alias spring-sale";
    user.awaitOut("--retry-parts", "explain" + broken);
    user.ok("repair" + broken + " --retry-parts");
    assertThat(user.ok("wait" + broken).out()).isEqualTo("spring-sale.mp4\n");

    String unapproved = " videos.publish --alias press-kit";
    user.awaitOut("the signal 'approval'", "explain" + unapproved);
    user.ok("signal" + unapproved + " approval");
    user.ok("wait" + unapproved);
  }
}
