package io.querator.service.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.cluster.NodeId;
import io.querator.service.TestService;
import io.querator.service.storage.Storage;
import io.querator.storage.Micros;
import io.querator.storage.PartitionStore;
import io.querator.storage.memory.MemoryCatalogue;
import io.querator.storage.memory.MemoryPartitionStore;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// How long the changes of one call wait for partitions that do not open.
final class ChangeDeadlineTest {
  private static final Duration NEVER = Duration.ofDays(1);

  private final UnconfirmedNodes unconfirmed = new UnconfirmedNodes();
  private volatile CompletableFuture<Boolean> mayOpen = CompletableFuture.completedFuture(true);
  private final TestService service =
      new TestService(List.of(new Storage("default", gatedStore(), 1)), new MemoryCatalogue());

  @BeforeEach
  void start() {
    service.started().node.warmUp().join();
    mayOpen = new CompletableFuture<>();
  }

  @AfterEach
  void stop() {
    mayOpen.complete(true);
    service.close();
  }

  @Test
  void aChangeReturnsBeforeItsDeadlineIfANodeIsUnconfirmed() {
    unconfirmed.add(new NodeId("b"));

    assertSucceeds(() -> create("orders", NEVER));
  }

  @Test
  void aSecondChangeGetsNoNewDeadline() {
    assertSucceeds(() -> {
      assertThat(create("orders-dead", Duration.ofMillis(50))).isEqualTo(DefinitionResult.DONE);
      return create("orders", NEVER);
    });
  }

  private void assertSucceeds(Supplier<DefinitionResult> call) {
    assertThat(
            CompletableFuture.supplyAsync(
                () -> unconfirmed.during(call), Thread::startVirtualThread))
        .succeedsWithin(Duration.ofSeconds(60))
        .isEqualTo(DefinitionResult.DONE);
  }

  private DefinitionResult create(String name, Duration timeout) {
    long deadline = Micros.of(service.node.clock().instant().plus(timeout));
    return service.node.definitions().create(name, "_system", TestService.DEFINITION, deadline);
  }

  private PartitionStore gatedStore() {
    PartitionStore store = new MemoryPartitionStore(InstantSource.system());
    return (PartitionStore)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {PartitionStore.class},
            (_, method, arguments) -> {
              if (method.getName().equals("open")) {
                mayOpen.join();
              }
              try {
                return method.invoke(store, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }
}
