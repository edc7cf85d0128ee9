package io.querator.chaos.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.Call;
import io.querator.client.Permission;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// A new changing call cannot be added to the API without a decision about its chaos test.
final class ActionTest {
  private static final String ACCESS =
      "It touches no queue or item, and the nodes of a run have no authentication.";
  private static final String READS = "It changes nothing, although its permission allows changes.";
  private static final String SAGAS =
      "It needs `keep`, which rules out a deletion without force. The sagas make it.";
  private static final String PUSH =
      "Push delivery is not simulated. The webhook workload draws it, and has its own rule.";
  private static final String DRAIN_NODE = "The fault drain-node makes it beside the operator.";

  /// The reasons why the operator does not make a call.
  private static final Map<Call<?, ?>, String> EXEMPTED =
      Map.ofEntries(
          Map.entry(Call.QUEUE_PARTS, READS),
          Map.entry(Call.QUEUE_CHECKPOINTS, READS),
          Map.entry(Call.QUEUES_PLAN, READS),
          Map.entry(Call.QUEUE_CHECKPOINT, SAGAS),
          Map.entry(Call.QUEUE_CHECKPOINT_BATCH, "It stores steps as `queue.checkpoint` does."),
          Map.entry(Call.QUEUE_SIGNAL, SAGAS),
          Map.entry(Call.PUSH_PUT, PUSH),
          Map.entry(Call.PUSH_DELETE, PUSH),
          Map.entry(Call.CLUSTER_DRAIN, DRAIN_NODE),
          Map.entry(Call.CLUSTER_UNDRAIN, DRAIN_NODE),
          Map.entry(Call.STORAGES_DRAIN, "The fault move-partitions makes it beside the operator."),
          Map.entry(Call.QUEUES_REBALANCE, "It requests the same moves as `storages.drain`."),
          Map.entry(Call.STORAGE_BACKENDS_UPDATE, "It changes no item and no partition."),
          Map.entry(Call.USERS_CREATE, ACCESS),
          Map.entry(Call.USERS_DELETE, ACCESS),
          Map.entry(Call.APIKEYS_CREATE, ACCESS),
          Map.entry(Call.APIKEYS_DELETE, ACCESS),
          Map.entry(Call.ROLES_CREATE, ACCESS),
          Map.entry(Call.ROLES_UPDATE, ACCESS),
          Map.entry(Call.ROLES_DELETE, ACCESS),
          Map.entry(Call.ROLEBINDINGS_CREATE, ACCESS),
          Map.entry(Call.ROLEBINDINGS_DELETE, ACCESS));

  private static final Set<Permission> READING =
      Set.of(
          Permission.QUEUE_STATS,
          Permission.QUEUE_LIST,
          Permission.NAMESPACE_LIST,
          Permission.USER_LIST,
          Permission.APIKEY_LIST,
          Permission.ROLE_LIST,
          Permission.ROLEBINDING_LIST,
          Permission.BACKEND_LIST,
          Permission.SYSTEM_HEALTH);

  /// `SimulationIT` shows that the operator really makes the calls that it lists.
  @Test
  void everyChangingCallIsEitherDrawnOrExempted() {
    List<String> undrawn =
        Call.all().stream()
            .filter(call -> call.permission() != null && !READING.contains(call.permission()))
            .map(Call::path)
            .filter(path -> !Action.paths().contains(path))
            .toList();

    assertThat(undrawn)
        .as("add an Action for a new call, or exempt it here with a reason")
        .containsExactlyInAnyOrderElementsOf(EXEMPTED.keySet().stream().map(Call::path).toList());
  }
}
