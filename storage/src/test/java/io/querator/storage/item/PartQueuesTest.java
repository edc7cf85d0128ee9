package io.querator.storage.item;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// What a job remembers, so that a cancel finds its parts.
final class PartQueuesTest {
  private static ItemChain.Split split(List<String> queues, PartTargets targets) {
    return new ItemChain.Split(1, "", -5, 1, 0, 0, queues, false, "", targets);
  }

  private static ItemChain.Split into(String queue) {
    return split(List.of(queue), PartTargets.of(-5, List.of(1L)));
  }

  @Test
  void remembersTheQueuesFromBeforeARestart() {
    ItemChain chain = ItemChain.NONE.with(into("a")).revived().with(into("b")).resumed();

    assertThat(ItemExtra.decode(ItemExtra.NONE.with(chain).encode()).chain().partQueues())
        .containsExactlyInAnyOrder("a", "b");
  }

  @Test
  void remembersThatAnOlderVersionListedNoQueues() {
    ItemChain old = ItemChain.NONE.with(split(List.of(), PartTargets.UNKNOWN));

    assertThat(old.revived().with(into("a")).partQueues()).containsExactly("a", PartQueues.ANY);
  }

  @Test
  void marksAListThatWasCut() {
    assertThat(PartQueues.bounded(IntStream.range(0, 2_000).mapToObj(i -> "queue-" + i)))
        .hasSizeLessThan(1_000)
        .startsWith("queue-0")
        .endsWith(PartQueues.ANY);
  }

  @Test
  void keepsTheRootOfADeepWorkflow() {
    List<String> ancestors = IntStream.range(0, 20).mapToObj(i -> "job-" + i).toList();

    assertThat(new ItemChain.Part(1, 1, 0, false, ancestors, List.of()).ancestors())
        .hasSize(9)
        .startsWith("job-0")
        .endsWith("job-19");
  }
}
