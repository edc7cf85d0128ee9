package io.querator.node.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.node.command.User.Ended;
import io.querator.node.contract.SharedServer;
import io.querator.node.contract.TestServer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Tenants, groups, unique items and limits on the command line.
@ExtendWith(SharedServer.class)
final class FlowCommandsIT {
  private final String queue = TestServer.freshName();
  private final String work = "work " + queue + " -o json ";
  private final User user;

  FlowCommandsIT(TestServer server, @TempDir Path folder) {
    user = User.of(server.uri(), folder);
    user.ok("queues create --group-batch 2", queue);
  }

  @Test
  void countsDuplicatesAndReplaces() {
    Ended ended = user.ok("produce -o json --group g --unique 1d", queue, "a", "b", "c");
    user.ok("produce --group g --replace --delay 1h --max-delay 2h", queue, "d");

    assertThat(ended.each("produced")).containsExactly("1");
    assertThat(ended.each("duplicates")).containsExactly("2");
    assertThat(user.items(queue, "utf8")).containsExactly("d");
  }

  @Test
  void refusesWhatCannotBeMeant() {
    user.ok("produce", queue, "stays");

    user.run("produce --unique done", queue, "a").with(2);
    user.run("produce --group g --unique yes", queue, "a").with(2);
    user.run("produce --group g --max-delay 1s", queue, "a").with(2);
    user.run("produce --tenant", "t".repeat(501), queue, "a").with(2);
    user.run("queues clear -y --tenant", "", queue).with(2);
    user.run("queues pause --tenant", "", queue).with(2);
    user.run("queues pause --produce --tenant a", queue).with(2);
    user.run("queues tenant --rate 1", queue).with(2);
    user.run("queues tenant --weight 0", queue, "a").with(2);

    assertThat(user.items(queue, "utf8")).containsExactly("stays");
  }

  @Test
  void worksOnAGroupInOrderAndWaitsBehindAHoldAndARate() {
    user.ok("queues tenant --rate 5 --burst 2", queue, "acme");
    user.ok("produce --tenant acme --group g", queue, "a", "b", "c");

    Ended ended =
        user.ok(
            work + "-j 4 -e --retry-after 700ms -- sh -c",
            "x=$(cat)$QUERATOR_ITEM_ATTEMPTS; echo $QUERATOR_ITEM_TENANT $QUERATOR_ITEM_GROUP $x >&2; [ $x != a1 ] || exit 75");

    assertThat(ended.each("result")).hasSize(4);
    assertThat(ended.err()).containsSubsequence("acme g a1", "acme g a2", "acme g b1", "acme g c1");
  }

  @Test
  void countsNoDroppedItemAsAnAttempt() {
    user.ok("produce --group g", queue, "a", "b");

    Ended ended = user.run(work + "-j 2 -n 2 --retry-after 1ms -- sh -c", "cat; exit 75").with(3);

    assertThat(ended.each("output")).containsExactly("a", "a");
  }

  @Test
  void exportsARetriedItemBeforeTheRestOfItsGroup() {
    String copy = queue + "-dead";
    user.ok("produce --tenant acme --group g", queue, "a", "b", "c");
    user.run(work + "-n 1 --retry-after 1h -- sh -c", "exit 75").with(3);

    user.pipe(user.ok("export", queue).out().getBytes(UTF_8), "import", copy).with(0);

    assertThat(user.ok("items -o json --tenant acme --group g", copy).each("utf8"))
        .containsExactly("a", "b", "c");
  }

  @Test
  void listsAndClearsOneTenantOrGroup() {
    user.ok("produce", queue, "plain");
    user.ok("produce --group g", queue, "g");
    user.ok("produce --tenant a --group g", queue, "ag");
    user.ok("produce --tenant a --delay 1h", queue, "later");
    user.pipe("a\n".repeat(40).getBytes(UTF_8), "produce --tenant a", queue).with(0);
    user.pipe("a\n".repeat(40).getBytes(UTF_8), "produce --tenant a --priority 1", queue).with(0);

    assertThat(user.ok("items -o json --group g", queue).each("utf8")).containsExactly("g");
    assertThat(user.ok("queues clear -y -o json --tenant a --group g", queue).each("items"))
        .containsExactly("1");
    assertThat(user.ok("items -o json --tenant a", queue).each("id"))
        .hasSize(81)
        .doesNotHaveDuplicates();
    assertThat(user.ok("queues clear -y -o json --tenant a", queue).each("items"))
        .containsExactly("81");
    assertThat(user.items(queue, "utf8")).containsExactlyInAnyOrder("plain", "g");
  }

  @Test
  void changesOneTenantAndKeepsTheRest() {
    user.ok("queues tenant --others --max-leased 2", queue);
    user.ok("queues tenant --weight 3 --rate 0.5", queue, "a");
    user.ok("queues edit --max-leased 9 --rate 5 --burst 7", queue);
    user.ok("queues pause --tenant b", queue);

    assertThat(user.ok("queues tenants", queue).out().lines())
        .containsExactly("(others)\t1\t2\t-\t-\tno", "a\t3\t2\t0.5\t-\tno", "b\t1\t2\t-\t-\tyes");

    user.ok("queues resume --tenant b", queue);
    user.ok("queues tenant --reset", queue, "a");
    user.ok("queues edit --rate 0", queue);

    Ended info = user.ok("queues info -o json", queue);
    assertThat(info.each("max_leased")).containsExactly("9", "2");
    assertThat(info.each("burst")).containsOnly("0");
    assertThat(info.each("group_batch")).containsExactly("2");
    assertThat(info.each("max_attempts")).containsExactly("10");
  }
}
