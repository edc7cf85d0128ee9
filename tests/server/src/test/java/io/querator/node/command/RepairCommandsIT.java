package io.querator.node.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.client.QueratorClient;
import io.querator.client.work.Codec;
import io.querator.client.work.Handler;
import io.querator.client.work.Reject;
import io.querator.client.work.Worker;
import io.querator.node.command.User.Ended;
import io.querator.node.contract.SharedServer;
import io.querator.node.contract.TestServer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Somebody who has only the command line finds out why workflows are stuck, and repairs them.
@ExtendWith(SharedServer.class)
@Tag("long")
final class RepairCommandsIT {
  private static final String SPLIT = "-n 1 --require-success --split";

  @TempDir private static Path home;

  private final User user;
  private final TestServer server;

  RepairCommandsIT(TestServer server) {
    this.server = server;
    user = User.of(server.uri(), home);
  }

  private String produce(String queue) {
    return user.ok("produce --ids", queue, "film").out().strip();
  }

  private void rejectOne(String queue) {
    user.run("work " + queue + " -n 1 -- sh -c", "echo no audio >&2; exit 65").with(3);
  }

  private static String advised(String explanation, String command) {
    Matcher advice = Pattern.compile("`querator (" + command + " [^`]+)`").matcher(explanation);
    assertThat(advice.find()).as(explanation).isTrue();
    return advice.group(1);
  }

  @Test
  void repairsOneOfAThousandPartsAndCancelsAnotherWorkflow() {
    user.ok("queues put videos --keep 1h --partitions 2");
    user.ok("queues put segments --partitions 2");
    String id = produce("videos");
    user.ok("work videos " + SPLIT + " segments -- seq 0 999");
    user.run(
            "work segments -j 8 -n 1000 -- sh -c",
            "[ $QUERATOR_ITEM_PART != 617 ] || { echo no audio >&2; exit 65; }")
        .with(3);

    user.awaitOut("999\tcompleted", "parts videos --summary " + id);
    String queue = user.awaitOut("1 part is dead", "explain videos");
    String job = user.ok(advised(queue, "explain")).out();
    assertThat(job)
        .contains("Part 617 of queue 'segments' is dead", "no audio")
        .containsOnlyOnce("It waits for 1 of")
        .containsOnlyOnce("completed")
        .contains("999 parts are completed.");
    assertThat(user.ok(advised(queue, "items")).out()).contains("\twaiting_for_parts\t");
    assertThat(user.ok(advised(job, "parts")).out())
        .startsWith("617\tdead\tsegments\t")
        .hasLineCount(1);
    assertThat(user.ok("parts videos --all", id).out()).startsWith("617\tdead").hasLineCount(1000);
    Ended plain = user.ok("parts videos", id);
    assertThat(plain.out()).startsWith("0\tcompleted\t\t\t\n").hasLineCount(999);
    assertThat(plain.err()).contains("1 open part");
    assertThat(user.ok("items videos").out()).contains("\tscheduled\t");
    assertThat(user.ok("items videos -o table").out()).contains("waiting_for_parts");

    assertThat(user.ok("repair videos -o json", id).each("possible"))
        .containsExactly("true", "false", "false");
    assertThat(user.ok(advised(job, "repair")).err())
        .contains("runs 1 dead part in segments", "queued 1 part again");
    assertThat(user.ok("work segments -e -o json -- cat").each("output")).containsExactly("617");
    user.ok("work videos -n 1 --result -- printenv QUERATOR_ITEM_PARTS_OK");
    assertThat(user.ok("wait videos", id).out()).isEqualTo("true\n");

    String other = produce("videos");
    user.ok("work videos " + SPLIT + " segments -- seq 1000");
    user.awaitOut("1000\twaiting", "parts videos --summary " + other);
    assertThat(user.ok("cancel videos --reason unwanted", other).out())
        .isEqualTo(other + "\tcancelled\n");
    assertThat(user.run("wait videos", other).with(1).err()).contains("was cancelled: unwanted");
    await().atMost(User.PATIENCE).until(() -> user.ok("items segments").out().isEmpty());
    assertThat(user.ok("history videos -o json").each("state"))
        .containsExactlyInAnyOrder("completed", "cancelled");
  }

  @Test
  void rerunsTheRejectedStepOfAJavaWorker() {
    user.ok("queues put bills --keep 1h");
    String id = produce("bills");
    List<String> effects = new CopyOnWriteArrayList<>();
    Handler<String> bill =
        item -> {
          item.once(
              "charge",
              () -> {
                effects.add("charge");
              });
          item.once(
              "invoice",
              () -> {
                effects.add("invoice");
                if (effects.size() == 2) {
                  throw new Reject("no VAT id", new IllegalStateException("422"));
                }
              });
        };
    try (QueratorClient client = server.client();
        Worker _ = Worker.builder(client, "bills").handle(Codec.text(), bill).build().start()) {
      user.awaitOut("--rerun-step", "explain bills " + id);
      assertThat(user.ok("cancel bills --parts", id).err()).contains("stays dead");
      assertThat(user.run("repair bills --rerun-step charge", id).with(1).err())
          .contains("has succeeded");

      assertThat(user.ok("repair bills --rerun-step invoice", id).err())
          .contains("queued 1 job again");

      user.ok("wait bills", id);
    }
    assertThat(effects).containsExactly("charge", "invoice", "invoice");
  }

  @Test
  void retriesADeadPartOfAPartAndLeavesOtherDeadLetters() {
    List.of("films", "scenes", "frames").forEach(queue -> user.ok("queues put", queue));
    String stranger = produce("frames");
    rejectOne("frames");
    String id = produce("films");
    user.ok("work films " + SPLIT + " scenes -- echo scene");
    user.ok(
        "work scenes -n 1 --answer -- echo",
        "{\"split\": [{\"queue_name\": \"frames\", \"utf8\": \"x\"}], \"require_success\": true}");
    rejectOne("frames");

    user.awaitOut("runs 1 dead part in frames", "repair films " + id);
    user.ok("repair films --retry-parts --dry-run", id);
    assertThat(user.items("frames", "utf8")).isEmpty();
    user.ok("repair films --retry-parts", id);

    assertThat(user.items("frames-dead", "origin")).containsExactly(stranger);
    user.ok("work frames -n 1 -- true");
    user.ok("work scenes -n 1 -- true");
    assertThat(user.ok("work films -n 1 -o json -- printenv QUERATOR_ITEM_PARTS_OK").each("output"))
        .containsExactly("true\n");
  }

  @Test
  void resumesAndRestartsADeadJob() {
    user.ok("queues put books --keep 1h --partitions 3");
    user.ok("queues put pages");
    String id = produce("books");
    user.ok("work books -n 1 --split pages -- seq 3");
    rejectOne("pages");
    user.ok("work pages -n 2 -- true");
    rejectOne("books");

    assertThat(user.run("repair books --retry-parts", id).with(1).err())
        .contains("did not use require_success");
    assertThat(user.ok("repair books --resume", id).err())
        .contains("at step 1", "2 of its 3 parts");
    assertThat(user.ok("items books -o json").json().at("/0/step").asInt()).isEqualTo(1);
    assertThat(user.run("repair books --resume", id).with(1).err())
        .contains("is waiting, not dead");

    rejectOne("books");
    assertThat(user.run("repair books --restart", id).with(2).err())
        .contains("its 3 parts", "--yes");
    user.ok("repair books --restart --yes", id);
    user.ok("work books -n 1 --result -- printenv QUERATOR_ITEM_STEP");
    assertThat(user.ok("wait books", id).out()).isEqualTo("0\n");
    assertThat(user.ok("history books").out()).hasLineCount(1).doesNotContain("no audio");
    assertThat(user.ok("redrive pages-dead --parent", id).out()).startsWith("moved 1 item");
  }

  @Test
  void saysWhyAJobStaysInTheDeadLetterQueue() {
    user.ok("queues put unkept");
    String id = produce("unkept");
    user.ok("work unkept -n 1 --split unkept -- echo part");
    user.ok("work unkept -n 1 -- true");
    rejectOne("unkept");
    user.awaitOut("film", "items unkept-dead");

    String why = "1 item stays in unkept-dead because the progress";
    assertThat(user.run("repair unkept --resume", id).with(1).err()).contains(why, "--restart");
    assertThat(user.run("redrive unkept-dead --resume", id).with(3).err()).contains(why);
    assertThat(user.run("repair unkept-dead --restart", id).with(1).err())
        .contains("own queue, unkept");

    user.ok("repair unkept --restart --yes", id);
    assertThat(user.items("unkept", "origin")).containsExactly(id);
  }
}
