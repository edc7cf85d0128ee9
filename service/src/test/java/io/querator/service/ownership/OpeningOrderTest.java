package io.querator.service.ownership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.queue.PartitionLimits;
import io.querator.service.ServedQueue;
import io.querator.service.ServiceSettings;
import io.querator.service.TestService;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.storage.Storage;
import io.querator.storage.Async;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.PartitionStore;
import io.querator.storage.catalog.Catalogue;
import io.querator.storage.memory.MemoryCatalogue;
import io.querator.storage.memory.MemoryPartitionStore;
import java.lang.reflect.Proxy;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class OpeningOrderTest {
  private static final ServiceSettings ONE_LOADER =
      new ServiceSettings(100, 100, 100, 100, null, 100, 1, PartitionLimits.DEFAULT);

  private final PartitionStore store = new MemoryPartitionStore(InstantSource.system());
  private final Catalogue catalogue = new MemoryCatalogue();
  private final List<PartitionKey> loads = new CopyOnWriteArrayList<>();

  /// Starts each load only when `gate` is complete, and keeps the store open for the next service.
  private TestService service(CompletableFuture<?> gate) {
    Object gated =
        Proxy.newProxyInstance(
            PartitionStore.class.getClassLoader(),
            new Class<?>[] {PartitionStore.class},
            (_, method, arguments) -> {
              if (method.getName().equals("snapshot")) {
                loads.add(((Opened) arguments[0]).key());
                gate.join();
              }
              return method.getName().equals("close") ? null : method.invoke(store, arguments);
            });
    return new TestService(
        ONE_LOADER, List.of(new Storage("default", (PartitionStore) gated, 1)), catalogue);
  }

  @Test
  void loadsThePartitionOfAProduceAndThenThatOfALeaseRequestBeforeAllOthers() {
    List<String> names = IntStream.range(0, 20).mapToObj(i -> "q" + i).toList();
    try (TestService first = service(CompletableFuture.completedFuture(true)).started()) {
      for (String name : names) {
        first.create(name, TestService.DEFINITION);
        first.produce(first.find(name), "stored");
      }
    }
    loads.clear();
    CompletableFuture<Boolean> gate = new CompletableFuture<>();
    try (TestService second = service(gate)) {
      var _ = second.node.start();
      List<ServedQueue> unloaded;
      CompletableFuture<?> calls;
      try {
        await()
            .until(() ->
                loads.size() == 1
                    && names.stream().allMatch(name -> slot(second.find(name)).isServedHere()));
        unloaded =
            names.stream()
                .map(second::find)
                .filter(queue -> !loads.contains(queue.anchor()))
                .toList();
        calls =
            CompletableFuture.allOf(
                Async.run(() -> second.lease(unloaded.getFirst(), 1)),
                Async.run(() -> second.produce(unloaded.getLast(), "new")));
        await()
            .until(() ->
                unloaded.getFirst().room().size() == 1
                    && slot(unloaded.getLast()).hasWaitingCalls());
      } finally {
        gate.complete(true);
      }
      calls.join();

      assertThat(loads)
          .elements(1, 2)
          .containsExactly(unloaded.getLast().anchor(), unloaded.getFirst().anchor());
    }
  }

  private static PartitionSlot slot(ServedQueue queue) {
    return queue.partitions().getFirst();
  }
}
