package io.querator.storage.alarm;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class AlarmsTest {
  private static final long HOUR = TimeUnit.HOURS.toNanos(1);
  private static final long MILLISECOND = TimeUnit.MILLISECONDS.toNanos(1);

  private final Alarms alarms = new Alarms(50 * MILLISECOND);

  @Test
  void ringsInTheOrderOfTimeAndNotBefore() {
    List<String> rung = new CopyOnWriteArrayList<>();
    long began = System.nanoTime();

    Alarm late = alarms.add(() -> rung.add("late"), HOUR);
    alarms.add(() -> rung.add("second"), 500 * MILLISECOND);
    alarms.add(() -> rung.add("first"), 20 * MILLISECOND);

    await().until(() -> rung.size() == 2);
    assertThat(System.nanoTime() - began).isGreaterThanOrEqualTo(500 * MILLISECOND);
    assertThat(rung).containsExactly("first", "second");
    assertThat(late.hasRung()).isFalse();
  }

  @Test
  void doesNotRingWhatIsCancelled() {
    AtomicInteger rung = new AtomicInteger();

    Alarm cancelled = alarms.add(rung::incrementAndGet, 500 * MILLISECOND);
    alarms.remove(cancelled);
    Alarm last = alarms.add(() -> {}, 520 * MILLISECOND);

    await().until(last::hasRung);
    assertThat(rung).hasValue(0);
  }

  @Test
  void goesOnWhenAnActionFails() {
    alarms.add(
        () -> {
          throw new IllegalStateException("meant to fail");
        },
        0);

    Alarm next = alarms.add(() -> {}, MILLISECOND);

    await().until(next::hasRung);
  }

  @Test
  void hasNoThreadWhenThereIsNothingToDo() {
    for (int i = 0; i < 3; i++) {
      assertThat(alarms.isWatched()).isFalse();
      Alarm alarm = alarms.add(() -> {}, MILLISECOND);

      await().until(alarm::hasRung);
      await().until(() -> !alarms.isWatched());
    }
  }

  /// The thread must not miss an alarm that is set while it falls asleep, or ends.
  @Test
  void missesNoneOfManyThreads() {
    Alarms hasty = new Alarms(MILLISECOND / 10);
    AtomicInteger expected = new AtomicInteger();
    AtomicInteger rung = new AtomicInteger();

    IntStream.range(0, 8)
        .parallel()
        .forEach(_ -> {
          ThreadLocalRandom random = ThreadLocalRandom.current();
          for (int i = 0; i < 2_000; i++) {
            Alarm alarm = hasty.add(rung::incrementAndGet, random.nextLong(MILLISECOND));
            if (random.nextInt(3) == 0) {
              hasty.remove(hasty.add(rung::incrementAndGet, HOUR));
            }
            expected.incrementAndGet();
            if (i % 50 == 0) {
              await().pollInterval(2, TimeUnit.MILLISECONDS).until(alarm::hasRung);
            }
          }
        });

    await().until(() -> rung.get() == expected.get());
  }

  /// Waits as long as a busy machine may need.
  private static ConditionFactory await() {
    return Awaitility.await().atMost(Duration.ofMinutes(1));
  }
}
