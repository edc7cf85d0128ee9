package io.querator.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.PartitionStats.Status;
import io.querator.storage.Batch;
import io.querator.storage.CommitResult;
import io.querator.storage.Epoch;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionStore;
import io.querator.storage.StorageException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// How long a failing partition waits before it is reopened, which costs an epoch.
final class ReopeningTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  enum Fault {
    NONE,
    /// Nothing can be written, not even an epoch.
    OUTAGE,
    /// Commits fail without any effect.
    ABORTED,
    /// Each commit needs a new epoch to find out that it has failed.
    UNCONFIRMED,
    /// The data of each commit is rejected, which costs an epoch on MongoDB.
    REFUSED,
    /// The node lacks the privilege to write items.
    FORBIDDEN
  }

  private final LoopHarness harness = LoopHarness.simple();
  private Fault fault = Fault.NONE;

  /// How many further epochs the next reopening uses, as weeks of failures would.
  private int skippedEpochs;

  private PartitionStore failing(PartitionStore store) {
    return (PartitionStore)
        Proxy.newProxyInstance(
            PartitionStore.class.getClassLoader(),
            new Class<?>[] {PartitionStore.class},
            (_, method, arguments) ->
                switch (method.getName()) {
                  case "commit" ->
                      List.of(commit(store, (Batch) ((List<?>) arguments[0]).getFirst()));
                  case "reopen" -> reopen(store, (Opened) arguments[0]);
                  default -> method.invoke(store, arguments);
                });
  }

  private Opened reopen(PartitionStore store, Opened last) {
    if (fault == Fault.OUTAGE) {
      throw new StorageException.Unavailable("the database is down", null);
    }
    for (; skippedEpochs > 0; skippedEpochs--) {
      store.reopen(last);
    }
    return (Opened) store.reopen(last);
  }

  private CommitResult commit(PartitionStore store, Batch batch) {
    return switch (fault) {
      case NONE -> store.commit(List.of(batch)).getFirst();
      case OUTAGE, ABORTED -> new CommitResult.Unavailable(false);
      case UNCONFIRMED -> new CommitResult.NotCommitted(reopen(store, batch.partition()).epoch());
      case REFUSED ->
          new CommitResult.Refused(
              reopen(store, batch.partition()).epoch(), CommitResult.Reason.DATA, "invalid");
      case FORBIDDEN -> throw new StorageException.Corrupt("permission denied", null);
    };
  }

  @BeforeEach
  void open() {
    harness.aroundStore = this::failing;
    harness.restart();
  }

  /// Produces an item, and returns how long the partition then waits until it tries to reopen.
  private Duration produceAndWait() {
    harness.produce("a");
    if (harness.loop.stats().status() != Status.FAILING) {
      return Duration.ZERO;
    }
    Duration wait = Duration.of(harness.loop.nextStep() - harness.loop.now(), ChronoUnit.MICROS);
    harness.advance(wait);
    return wait;
  }

  private List<Duration> waits(int count) {
    return Stream.generate(this::produceAndWait).limit(count).toList();
  }

  private long epoch() {
    return harness.loop.stats().epoch();
  }

  @Test
  void onlyACommitResetsTheBackOff() {
    fault = Fault.ABORTED;
    assertThat(waits(4)).map(Duration::toMillis).containsExactly(250L, 500L, 1_000L, 1_000L);

    fault = Fault.NONE;
    assertThat(produceAndWait()).isZero();

    fault = Fault.ABORTED;
    assertThat(produceAndWait()).hasMillis(250);
  }

  @Test
  void doesNotRepeatAForbiddenLeaseExpiryAtOnce() {
    harness.produce("a");
    harness.lease(1);
    fault = Fault.FORBIDDEN;

    harness.advance(LoopHarness.LEASE.plus(SECOND));

    assertThat(harness.loop.nextStep() - harness.loop.now()).isEqualTo(250_000);
    assertThat(harness.loop.errors().last()).isEqualTo("permission denied");
    fault = Fault.NONE;
    harness.advance(SECOND);
    assertThat(harness.lease(1)).map(LoopHarness::payload).containsExactly("a");
  }

  @Test
  void triesEverySecondHoweverLongAnOutageLasts() {
    fault = Fault.OUTAGE;
    assertThat(waits(2_000)).allMatch(wait -> wait.compareTo(SECOND) <= 0);

    fault = Fault.NONE;
    harness.advance(SECOND);

    assertThat(produceAndWait()).isZero();
  }

  @Test
  void triesEverySecondWhileOnlyCommitsFailForAQuarterOfAnHour() {
    fault = Fault.ABORTED;

    assertThat(waits(900)).allMatch(wait -> wait.compareTo(SECOND) <= 0);
  }

  @ParameterizedTest
  @EnumSource(names = {"ABORTED", "UNCONFIRMED", "REFUSED", "FORBIDDEN"})
  void theEpochsLastForYearsWhileAllCommitsFail(Fault lasting) {
    fault = Fault.ABORTED;
    skippedEpochs = 60_000;
    produceAndWait();
    fault = lasting;
    long before = epoch();

    Duration wait = produceAndWait();

    assertThat(wait).hasMinutes(1);
    assertThat(wait.multipliedBy(Epoch.MAX / (epoch() - before)))
        .isGreaterThan(Duration.ofDays(900));
    fault = Fault.NONE;
    assertThat(produceAndWait()).isZero();
    fault = Fault.ABORTED;
    assertThat(produceAndWait()).hasMillis(250);
  }
}
