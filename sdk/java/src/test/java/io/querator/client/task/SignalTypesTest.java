package io.querator.client.task;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.message.Checkpoint;
import io.querator.client.work.Item;
import io.querator.client.work.Reject;
import org.junit.jupiter.api.Test;

/// A deploy can change the type of a signal that a job has already taken.
final class SignalTypesTest extends WorkflowFixture {
  record Before(String by) {}

  record After(String by, String level) {
    After {
      requireNonNull(level, "level");
    }
  }

  private void deploy(Class<?> approval) {
    run(item -> {
      try {
        item.waitFor("approval", approval);
        step(item, "charge");
        item.waitFor("shipped", Boolean.class);
      } catch (Reject e) {
        item.once("undo", () -> step(item, "release"));
        throw e;
      }
    });
  }

  private void askAgain(Item<?> item) throws Exception {
    try {
      item.waitFor("approval", Boolean.class);
    } catch (Reject e) {
      item.save("status", "invalid");
      step(item, "ask");
      item.waitFor("go", Boolean.class);
      step(item, "close");
    }
  }

  @Test
  void givesAJobBackIfASignalThatItHasTakenNoLongerFits() {
    job.signal("approval", new Before("ada"));
    deploy(Before.class);
    job.signal("shipped", true);

    deploy(After.class);

    assertThat(checkpoints())
        .filteredOn(one -> one.getName().equals("querator:unreadable"))
        .singleElement()
        .satisfies(one -> assertThat(one.getValue()).contains("the signal 'approval'", "level"));
    deploy(Before.class);
    assertCompleted("charge");
  }

  @Test
  void compensatesForANewSignalOfTheWrongTypeDespiteCrashes() {
    node.crashAfterEachStep();
    job.signal("approval", new Before("ada"));

    deploy(After.class);

    assertRejected("cannot decode the signal 'approval'", "release");
  }

  @Test
  void finishesAJobWhoseRefusalHasNoRecord() {
    job.signal("approval", "yes");
    run(this::askAgain);
    job.signal("go", true);

    run(this::askAgain);

    assertCompleted("ask", "close");
  }

  @Test
  void finishesAnOuterStepThatFollowedARefusalWithoutARecord() {
    job.signal("approval", "yes");
    run(item -> undo(item, true));
    assertThat(checkpoints())
        .extracting(Checkpoint::getName)
        .contains("release")
        .doesNotContain("undo");
    job.signal("go", true);

    run(item -> undo(item, false));

    assertCompleted("release");
  }

  /// With `stops`, it leaves the records of a worker that has crashed inside the outer step.
  private void undo(Item<?> item, boolean stops) throws Exception {
    try {
      item.waitFor("approval", Boolean.class);
    } catch (Reject e) {
      if (stops) {
        step(item, "release");
        item.waitFor("go", Boolean.class);
      }
      item.once("undo", () -> step(item, "release"));
    }
  }
}
