package io.querator.client.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.client.work.Codec;
import io.querator.client.work.FakeNode;
import io.querator.client.work.NewItem;
import io.querator.client.work.Worker;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// A random value is refused exactly if it would not be equal after its round trip. `-Dseed=42`
/// repeats one value.
final class ValuePropertyTest {
  record Value(
      @Nullable Object loose,
      BigDecimal price,
      ZonedDateTime at,
      Set<Long> ids,
      Map<Integer, Value> children) {}

  private static final Task<Value, Value> COPY =
      WorkflowFixture.QUEUE.task("copy", Value.class, Value.class);

  @Test
  void aValueArrivesAsItWasSentOrIsRefused() throws Exception {
    long first = Long.getLong("seed", 0);
    int count = Long.getLong("seed") == null ? 300 : 1;
    Set<Boolean> outcomes = new HashSet<>();
    try (FakeNode node = new FakeNode().crashAfterEachStep();
        Tasks tasks = new Tasks(node.client())) {
      Worker worker =
          tasks
              .worker()
              .handle(COPY, item -> item.once("copy", Value.class, item::payload))
              .build();
      for (long seed = first; seed < first + count; seed++) {
        Value value = value(new SplittableRandom(seed), 2);
        boolean survives =
            value.equals(
                Codec.json(Value.class)
                    .decode(NewItem.json(value).message().getBytes().toByteArray()));
        outcomes.add(survives);
        if (survives) {
          Job<Value> job = tasks.enqueue(COPY, value);
          node.run(worker);
          assertThat(job.result(Duration.ZERO)).as("-Dseed=%s", seed).isEqualTo(value);
        } else {
          assertThatThrownBy(() -> tasks.enqueue(COPY, value), "-Dseed=%s", seed)
              .hasMessageFindingMatch("^payload.*[.](loose|at).* would not arrive as it was sent");
        }
      }
    }
    assertThat(outcomes).hasSize(Math.min(count, 2));
  }

  private static Value value(RandomGenerator random, int depth) {
    ZoneId zone =
        random.nextInt(10) == 0
            ? ZoneId.of("Asia/Tokyo")
            : ZoneOffset.ofHours(random.nextInt(-12, 13));
    return new Value(
        loose(random, 3),
        BigDecimal.valueOf(random.nextLong(), random.nextInt(-3, 20)),
        Instant.ofEpochSecond(random.nextInt(), random.nextInt(1_000_000_000)).atZone(zone),
        Set.copyOf(random.longs(3).boxed().toList()),
        depth > 0 && random.nextBoolean()
            ? Map.of(random.nextInt(), value(random, depth - 1))
            : Map.of());
  }

  private static @Nullable Object loose(RandomGenerator random, int depth) {
    List<Object> awkward =
        List.of(
            1L,
            0.1f,
            'c',
            -0.0,
            Double.NaN,
            BigDecimal.TEN,
            Instant.EPOCH,
            new byte[1],
            Set.of("a"),
            Map.of(1, 2),
            Optional.empty(),
            JobState.DEAD,
            new WorkflowFixture.Input(1));
    return switch (random.nextInt(depth == 0 ? 6 : 9)) {
      case 0 -> null;
      case 1 -> random.nextInt();
      case 2 -> random.nextLong();
      case 3 -> random.nextGaussian();
      case 4 -> Character.toString(random.nextInt(0x200)) + "😀";
      case 5 -> awkward.get(random.nextInt(awkward.size()));
      case 6 -> Collections.singletonMap("key", loose(random, depth - 1));
      default -> Arrays.asList(loose(random, depth - 1), loose(random, depth - 1));
    };
  }
}
