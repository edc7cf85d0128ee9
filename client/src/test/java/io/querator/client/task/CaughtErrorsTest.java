package io.querator.client.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.querator.client.message.QueueRedriveRequest;
import io.querator.client.work.Handler;
import io.querator.client.work.Item;
import io.querator.client.work.RetryLater;
import io.querator.client.work.StepOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.file.NoSuchFileException;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class CaughtErrorsTest extends WorkflowFixture {
  static final class Declined extends Exception {
    final BigDecimal amount;
    final Object response;

    Declined(BigDecimal amount, Object response) {
      super("declined " + amount);
      this.amount = amount;
      this.response = response;
    }
  }

  private void pay(Item<?> item) throws Exception {
    try {
      item.once("card", failing("card", new IOException("declined")));
    } catch (IOException e) {
      step(item, "bank");
    }
  }

  static Stream<Exception> errors() {
    return Stream.of(
        new Declined(new BigDecimal("19.90"), List.of("a")),
        new SQLTimeoutException("slow", "57014", 7),
        new NoSuchFileException("a.txt"),
        new UncheckedIOException(new IOException("full")),
        new NullPointerException(),
        new RetryLater(DAY, "busy"));
  }

  private static String details(Exception error) {
    return error
        + " "
        + error.getCause()
        + switch (error) {
          case Declined declined -> declined.amount + " " + declined.response;
          case SQLException sql -> sql.getSQLState() + sql.getErrorCode();
          case NoSuchFileException file -> file.getFile();
          default -> "";
        };
  }

  @ParameterizedTest
  @MethodSource("errors")
  void throwsAnEqualCopyInAReplay(Exception error) {
    run(item -> {
      try {
        item.once("card", failing("card", error));
      } catch (Exception e) {
        effects.add(details(e));
      }
      item.pause("wait", DAY);
    });

    assertCompleted("card", details(error), details(error));
    assertThat(checkpoints().getFirst().getName()).isEqualTo("querator:failed:1:card");
    assertThat(checkpoints().getFirst().getValue()).contains("\"complete\":true", "\"final\":true");
  }

  @Test
  void rejectsTheJobIfTheHandlerFailsOnAnIncompleteCopy() {
    run(item -> {
      try {
        item.once("card", failing("card", new Declined(BigDecimal.ONE, new StringBuilder("bank"))));
      } catch (Declined e) {
        step(item, e.response.toString());
      }
      item.pause("wait", DAY);
    });

    assertRejected("incomplete copy of the error of the step 'card'", "card", "bank");
  }

  @Test
  void retriesTheStepIfTheHandlerThrowsRetryLater() {
    run(item -> {
      pay(item);
      if (item.attempts() == 1) {
        throw new RetryLater(DAY);
      }
    });

    assertCompleted("card", "bank", "card");
  }

  @Test
  void keepsAFallbackThroughTheLastAttemptOfATaskAndARedrive() {
    run(
        Handler.withMaxAttempts(
            2,
            item -> {
              pay(item);
              item.once("ship", failing("ship", new IOException()));
            }));

    node.client().redrive(QueueRedriveRequest.newBuilder().setDeadQueue("jobs-dead").build());
    run(this::pay);

    assertCompleted("card", "bank", "ship", "ship");
  }

  @Test
  void letsTheHandlerTryAStepAgainAfterItHasThrown() {
    node.crashAfterEachStep();

    run(item -> {
      pay(item);
      step(item, "card");
      item.pause("wait", DAY);
    });

    assertCompleted("card", "bank", "card");
  }

  @Test
  void retriesAStepThatAnotherStepRunsOnItsOwnThread() {
    run(item ->
        item.once(
            "outer",
            () ->
                fork(
                        () -> {
                          try {
                            item.once(
                                "inner",
                                item.attempts() == 1
                                    ? failing("inner", new IOException())
                                    : () -> {});
                          } finally {
                            step(item, "cleanup");
                          }
                        })
                    .get()));

    assertCompleted("inner", "cleanup");
  }

  @Test
  void retriesAllFailedStepsOfAThreadPoolInOneMoreAttempt() {
    run(item -> {
      List<Future<Integer>> uploads = new ArrayList<>();
      try (ExecutorService pool = Executors.newSingleThreadExecutor()) {
        for (int n = 0; n < 40; n++) {
          String name = "upload " + n;
          int divisor = item.attempts() == 1 ? n % 2 : 1;
          uploads.add(pool.submit(() -> item.once(name, Integer.class, () -> 1 / divisor)));
        }
      }
      for (Future<Integer> upload : uploads) {
        upload.get();
      }
      effects.add(item.attempts());
    });

    assertCompleted(2);
  }

  @Test
  void retriesABatchThatThrowsItsFirstErrorInOneMoreAttempt() {
    run(item -> {
      List<Exception> errors = new ArrayList<>();
      for (int n = 0; n < 40; n++) {
        int divisor = item.attempts() == 1 ? n % 2 : 1;
        try {
          item.once("upload " + n, Integer.class, () -> 1 / divisor);
        } catch (ArithmeticException e) {
          errors.add(e);
        }
      }
      if (!errors.isEmpty()) {
        throw errors.getFirst();
      }
      effects.add(item.attempts());
    });

    assertCompleted(2);
  }

  @Test
  void retriesAnUncaughtErrorAfterAnotherThreadHasWaited() {
    run(item -> {
      Future<?> mail =
          fork(() ->
              item.once(
                  "mail",
                  effects.isEmpty()
                      ? failing("mail", new IOException())
                      : () -> effects.add("sent")));
      Throwable _ = catchThrowable(mail::get);
      fork(
              () -> {
                step(item, "beside");
                item.pause("wait", DAY);
              })
          .get();
      mail.get();
    });

    assertCompleted("mail", "beside", "sent");
  }

  @Test
  void doesNotRetryAStepAfterItsCompensationAndAWait() {
    run(item -> {
      try {
        item.once("card", failing("card", new IOException()));
      } catch (IOException e) {
        step(item, "release");
        item.pause("wait", DAY);
        throw e;
      }
    });

    assertRejected("the step 'card' cannot run again", "card", "release");
  }

  private void charge(Item<?> item, int attempts) throws Exception {
    try {
      item.once(
          "charge", StepOptions.attempts(attempts), failing("charge", new IOException("down")));
    } catch (Exception e) {
      step(item, "release");
      throw e;
    }
  }

  @Test
  void countsTheErrorsOfAStepThroughCrashes() {
    node.crashAfterEachStep();

    run(item -> charge(item, 3));

    assertRejected(
        "failed after 3 attempts: java.io.IOException: down",
        "charge",
        "charge",
        "charge",
        "release");
  }

  @Test
  void compensatesInTheLastAttemptOfTheTask() {
    run(Handler.withMaxAttempts(2, item -> charge(item, 50)));

    assertRejected("failed after 2 attempts", "charge", "charge", "release");
  }

  @Test
  void compensatesInTheLastAttemptOfTheQueue() {
    run(item -> charge(item, 50));

    assertThat(effects).hasSize(11).endsWith("release");
  }
}
