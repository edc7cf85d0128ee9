package io.querator.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.client.Call;
import io.querator.node.contract.TestNodes;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/// Adds the races in which two commands change one definition, and the second one writes between
/// the read and the write of the first.
abstract class ConcurrentEditsContract extends CommandRacesContract {
  ConcurrentEditsContract(TestNodes nodes, Path home) throws IOException {
    super(nodes, home);
  }

  private JsonNode race(String command, Call<?, ?> write, String meanwhile) {
    calls.beforeNext(write, () -> other.ok(meanwhile, queue));
    operator.ok(command, queue);
    return operator.ok("queues info -o json", queue).json();
  }

  @Test
  void keepsBothChangesOfAQueue() {
    JsonNode info = race("queues edit --rate 5", Call.QUEUES_UPDATE, "queues pause --tenant a");
    assertThat(info.at("/flow/rate").asInt()).isEqualTo(5);
    assertThat(info.at("/flow/tenants/0/paused").asBoolean()).isTrue();

    info = race("queues pause --tenant b", Call.QUEUES_UPDATE, "queues edit --max-attempts 7");
    assertThat(info.path("max_attempts").asInt()).isEqualTo(7);
    assertThat(info.at("/flow/tenants").findValuesAsText("name")).containsExactly("a", "b");

    info = race("queues resume --tenant a", Call.QUEUES_UPDATE, "queues resume --tenant b");
    assertThat(info.at("/flow/tenants")).isEmpty();

    info = race("queues tenant --others --weight 2", Call.QUEUES_UPDATE, "queues edit --rate 6");
    assertThat(info.at("/flow/rate").asInt()).isEqualTo(6);
    assertThat(info.at("/flow/tenants/0/weight").asInt()).isEqualTo(2);

    info = race("queues put --max-leased 9", Call.QUEUES_PUT, "queues edit --rate 8");
    assertThat(info.at("/flow/rate").asInt()).isEqualTo(8);
    assertThat(info.at("/flow/max_leased").asInt()).isEqualTo(9);
  }

  @Test
  void anErasureKeepsAPauseThatCameJustBeforeItsOwn() {
    other.ok("produce --tenant acme", queue, "x");
    String lease = "{'queue_name':'%s','client_id':'w','batch_size':1,'request_timeout':'1m'}";
    other.ok("api queue.lease", lease.formatted(queue).replace('\'', '"'));
    calls.beforeNext(Call.QUEUES_UPDATE, () -> other.ok("queues pause --tenant acme", queue));

    operator.ok(erase + " --yes");

    assertThat(operator.ok("queues tenants", queue).out()).endsWith("yes\n");
  }

  @Test
  void printsTheWarningOfAnEdit() {
    other.ok("queues edit --dead-queue", queue + "-dead", queue);
    other.ok("api queues.delete", "{\"queue_name\":\"" + queue + "-dead\",\"force\":true}");
    other.ok("produce", queue, "x");
    other.run("work -n 1 " + queue + " -- sh -c", "exit 65").with(3);

    assertThat(operator.ok("queues edit --yes --no-dead-queue", queue).err())
        .contains("warning: Dead items");
  }

  @Test
  void keepsTheFlowOfAQueueThatIsCreatedDuringAPut() {
    operator.ok("queues rm --yes", queue);

    JsonNode info = race("queues put --max-leased 9", Call.QUEUES_PUT, "queues put --rate 8");

    assertThat(info.at("/flow/rate").asInt()).isEqualTo(8);
    assertThat(info.at("/flow/max_leased").asInt()).isEqualTo(9);
  }

  @Test
  void givesNoOldFlowToAQueueThatIsDeletedDuringAPut() {
    operator.ok("queues edit --rate 8", queue);

    JsonNode info = race("queues put --max-leased 9", Call.QUEUES_PUT, "queues rm --yes");

    assertThat(info.at("/flow/rate").asInt()).isZero();
    assertThat(info.at("/flow/max_leased").asInt()).isEqualTo(9);
  }

  @Test
  void pausesAScheduleWithoutUndoingItsChangeOrItsDeletion() {
    other.ok("schedules put --every 1h", queue, "job");
    calls.beforeNext(Call.SCHEDULES_PUT, () -> other.ok("schedules put --every 2h", queue, "job"));

    operator.ok("schedules pause", queue, "job");
    assertThat(other.ok("schedules ls", queue).out()).contains("every 2h", "paused");

    operator.ok("schedules resume", queue, "job");
    assertThat(other.ok("schedules ls", queue).out()).contains("every 2h").doesNotContain("paused");

    calls.beforeNext(Call.SCHEDULES_PUT, () -> other.ok("schedules rm", queue, "job"));
    assertThat(operator.run("schedules pause", queue, "job").with(1).err())
        .contains("does not exist");
    assertThat(other.ok("schedules ls", queue).out()).isEmpty();
  }
}
