package io.querator.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.queue.Outcome;
import io.querator.service.catalog.DefinitionResult;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.storage.Storage;
import io.querator.storage.FaultyPartitionStore;
import io.querator.storage.PartitionStore;
import io.querator.storage.catalog.Catalogue;
import io.querator.storage.catalog.QueueDefinition;
import io.querator.storage.catalog.QueueDefinition.Pause;
import io.querator.storage.memory.MemoryCatalogue;
import io.querator.storage.memory.MemoryPartitionStore;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A change of a queue does not go through its partitions' storages.
@Tag("slow")
class ChangeCostTest {
  /// The methods that write to the catalogue, or use a partition. No idle node calls them.
  private static final Set<String> COUNTED =
      Set.of(
          "create", "replace", "open", "reopen", "commit", "leases", "heads", "items", "due",
          "state");

  private final Map<String, Integer> calls = new ConcurrentHashMap<>();

  @Test
  void aPutACreateAndAPauseCostTheSameWithAThousandPartitionsOfWhichOneIsDown() {
    Map<String, Integer> withTwo = costOfChanges(2);

    assertThat(withTwo).containsEntry("replace", 2);
    assertThat(costOfChanges(1_000)).isEqualTo(withTwo);
  }

  /// Returns how often each counted method of the catalogue and the working storage was called.
  private Map<String, Integer> costOfChanges(int partitions) {
    Switch power = new Switch();
    PartitionStore working = counted(PartitionStore.class, memory());
    List<Storage> storages =
        List.of(
            new Storage("working", working, 1),
            new Storage("failing", new FaultyPartitionStore(memory(), power, _ -> false), 0));
    Catalogue catalogue = counted(Catalogue.class, new MemoryCatalogue());
    try (TestService service = new TestService(storages, catalogue).started()) {
      service.node.warmUp().join();
      ServedQueue queue = service.queue(partitions);
      PartitionSlot down = queue.partitions().getLast();
      var _ = service.node.moves().move(queue, down.key(), "failing");
      await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> down.record().storage().equals("failing") && down.isCertainlyEmpty());
      power.off();
      assertThat(down.call(TestService.items(null, "a"), service.soon()))
          .isNotInstanceOf(Outcome.Done.class);
      calls.clear();

      List<DefinitionResult> results =
          List.of(
              update(service, queue, before -> TestService.with(before, "dead", partitions)),
              service.create("dead", TestService.DEFINITION),
              update(service, queue, before -> before.withPause(new Pause(true, true, ""))));

      assertThat(results).containsOnly(DefinitionResult.DONE);
      assertThat(down.health()).isEqualTo(PartitionSlot.Health.FAILING);
      return Map.copyOf(calls);
    }
  }

  private static DefinitionResult update(
      TestService service, ServedQueue queue, UnaryOperator<QueueDefinition> change) {
    return service.node.definitions().update(queue.name(), change, service.soon());
  }

  private static PartitionStore memory() {
    return new MemoryPartitionStore(InstantSource.system());
  }

  private <T> T counted(Class<T> type, T target) {
    return type.cast(
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) -> {
              if (COUNTED.contains(method.getName())) {
                calls.merge(method.getName(), 1, Integer::sum);
              }
              try {
                return method.invoke(target, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            }));
  }
}
