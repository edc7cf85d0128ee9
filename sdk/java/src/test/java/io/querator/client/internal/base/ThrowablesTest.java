package io.querator.client.internal.base;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.work.Ending;
import io.querator.client.work.FakeQueue;
import io.querator.client.work.Reject;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;

/// What becomes of an item whose handler throws something unusual.
final class ThrowablesTest {
  private static final class Unprintable extends RuntimeException {
    @Override
    public String getMessage() {
      throw new AssertionError("no message");
    }
  }

  private static Ending throwing(Exception thrown) {
    return FakeQueue.runItem(
        _ -> {
          throw thrown;
        },
        "");
  }

  @Test
  void namesCausesAndSuppressedExceptionsOnce() {
    IOException inner = new IOException("disk full");
    Exception outer = new IllegalStateException("upload failed", new ExecutionException(inner));
    inner.initCause(outer);
    outer.addSuppressed(new IOException("not closed"));

    assertThat(throwing(outer).error())
        .isEqualTo(
            "java.lang.IllegalStateException: upload failed; caused by"
                + " java.util.concurrent.ExecutionException: java.io.IOException: disk full;"
                + " suppressed java.io.IOException: not closed");
  }

  @Test
  void keepsTheCauseBehindALongMessage() {
    Exception outer = new IllegalStateException("x".repeat(9000), new IOException("disk full"));

    assertThat(throwing(outer).error()).endsWith("disk full");
  }

  @Test
  void cutsTheStackTracesOfAnExceptionAndItsCauseToFit() {
    Exception outer = new IllegalStateException("upload failed", new IOException("disk full"));

    String error = Endings.withStackTrace(Endings.of(outer), outer).error();

    assertThat(error.lines().findFirst()).contains(throwing(outer).error());
    assertThat(error)
        .containsSubsequence(
            "ThrowablesTest.java",
            "\n\t...\nCaused by: java.io.IOException\n\tat ",
            "ThrowablesTest.java")
        .endsWith("\n\t...");
  }

  @Test
  void obeysAVerdictThatAFutureHasWrapped() {
    Ending ending =
        FakeQueue.runItem(_ -> CompletableFuture.failedFuture(new Reject("never")).join(), "");

    assertThat(ending).isEqualTo(new Ending(Ending.Kind.REJECTED, "never", null));
  }

  @Test
  void rejectsWithTheMessageOfAnExceptionThatHasNone() {
    assertThat(throwing(new Reject(new IOException().getMessage())).kind())
        .isEqualTo(Ending.Kind.REJECTED);
  }

  @Test
  void retriesAfterAnExceptionThatCannotBePrinted() {
    Ending ending = throwing(new IOException("outer", new Unprintable()));

    assertThat(ending.kind()).isEqualTo(Ending.Kind.RETRIED);
    assertThat(ending.error()).contains("outer; caused by " + Unprintable.class.getName());
  }
}
