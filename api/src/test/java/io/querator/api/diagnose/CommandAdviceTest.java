package io.querator.api.diagnose;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class CommandAdviceTest {
  @Test
  void quotesNamesForTheShell() {
    assertThat(new CommandAdvice("a;b").command("signal", "", "ID", "it's $HOME"))
        .isEqualTo("`querator signal 'a;b' ID 'it'\\''s $HOME'`");
  }

  @Test
  void keepsANameFromBeingReadAsAnOption() {
    assertThat(new CommandAdvice("-q").command("parts", " --open", "ID"))
        .isEqualTo("`querator parts --open -- -q ID`");
  }
}
