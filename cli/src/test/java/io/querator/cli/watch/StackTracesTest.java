package io.querator.cli.watch;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StackTracesTest {
  @Test
  void keepsTheCausesOfAJavaException() {
    assertThat(
            StackTraces.folded("Failed: 422\n\tat A.b(A.java:1)\nCaused by: VAT\n\t... 3 more\n"))
        .containsExactly("Failed: 422", "Caused by: VAT", "(--trace shows 2 more lines)");
  }

  @Test
  void showsAPythonExceptionOnce() {
    String trace = "Traceback (most recent call last):\n  File \"a.py\"\nKeyError: 'vat'";

    assertThat(StackTraces.folded(trace))
        .containsExactly("KeyError: 'vat'", "(--trace shows 2 more lines)");
    assertThat(StackTraces.folded("KeyError: 'vat'\n\n" + trace))
        .containsExactly("KeyError: 'vat'", "(--trace shows 3 more lines)");
  }

  @Test
  void leavesAnErrorThatWouldNotGetShorter() {
    assertThat(StackTraces.folded("vat\n  is required")).containsExactly("vat", "  is required");
  }
}
