package io.querator.client.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.task.Program.Kind;
import io.querator.client.work.FakeNode;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// With any crashes, retries and waits, a workflow has the effects of a run straight through, or it
/// dies with an explanation.
///
/// `-Dseed=42` repeats one program, `-Dquerator.histories=5000` runs more of them, and
/// `-Dquerator.kinds=CAUGHT,PAUSE` limits what they consist of.
@Tag("slow")
final class ReplayPropertyTest {
  record Input(String text) {}

  private static final TaskQueue QUEUE =
      TaskQueue.named("jobs")
          .keep(Duration.ofDays(30))
          .settings(queue -> queue.setMaxAttempts(100));
  private static final Task<Input, Void> WORKFLOW = QUEUE.task("workflow", Input.class);
  private static final Task<Input, String> PART = QUEUE.task("part", Input.class, String.class);

  @Test
  void waitsAndRetriesChangeNoEffect() {
    checkPrograms(kinds().toList(), _ -> {});
  }

  /// A crash after each save hides the repeated name in a loop over a cursor from any SDK.
  @Test
  void aCrashAfterEachWriteChangesNoEffect() {
    checkPrograms(
        kinds().filter(kind -> kind != Kind.CURSOR).toList(), FakeNode::crashAfterEachStep);
  }

  @Test
  void theComparisonOfReplaysAcceptsCorrectPrograms() {
    // The comparison slows each concurrent step down, so ReplayComparisonTest covers those.
    checkPrograms(
        kinds().filter(kind -> kind != Kind.CURSOR && kind != Kind.PARALLEL).toList(),
        FakeNode::compareReplays);
  }

  private static Stream<Kind> kinds() {
    String chosen = System.getProperty("querator.kinds");
    return chosen == null
        ? Stream.of(Kind.values())
        : Stream.of(chosen.split(",", -1)).map(Kind::valueOf);
  }

  private static void checkPrograms(List<Kind> kinds, Consumer<FakeNode> mode) {
    long first = Long.getLong("seed", System.getenv("CI") == null ? System.nanoTime() : 0);
    int count = Long.getLong("seed") == null ? Integer.getInteger("querator.histories", 100) : 1;
    for (long seed = first; seed < first + count && !kinds.isEmpty(); seed++) {
      Program program = Program.generate(new Random(seed), kinds);
      try (FakeNode node = new FakeNode();
          Tasks tasks = new Tasks(node.client())) {
        mode.accept(node);
        check(program, node, tasks);
      } catch (AssertionError e) {
        throw new AssertionError("-Dseed=%s: %s%n%s".formatted(seed, e.getMessage(), program), e);
      }
    }
  }

  private static void check(Program program, FakeNode node, Tasks tasks) {
    Job<Void> job = tasks.enqueue(WORKFLOW, new Input(""));
    List<String> effects = new CopyOnWriteArrayList<>();
    Program.World world =
        new Program.World(
            job, text -> PART.item(new Input(text)), effects, ConcurrentHashMap.newKeySet());

    node.run(
        tasks
            .worker()
            .handleVoid(WORKFLOW, item -> program.run(item, world, ""))
            .handle(
                PART,
                item -> {
                  effects.add(item.payload().text());
                  return item.payload().text();
                })
            .build());

    List<String> expected = program.expected("").toList();
    String error = job.status().item().getError();
    if (program.contains(Kind.CURSOR) && job.status().state() == JobState.DEAD) {
      assertThat(error).contains("used twice");
      assertThat(effects).isSubsetOf(expected).doesNotHaveDuplicates();
      return;
    }
    assertThat(job.status().state()).as(error).isEqualTo(JobState.COMPLETED);
    assertThat(effects).containsExactlyInAnyOrderElementsOf(expected);
    if (!program.contains(Kind.PARALLEL)) {
      assertThat(effects).isEqualTo(expected);
    }
  }
}
