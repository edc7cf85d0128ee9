package io.querator.client.task;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.work.Codec;
import io.querator.client.work.Ending;
import io.querator.client.work.FakeNode;
import io.querator.client.work.FakeQueue;
import io.querator.client.work.GiveBack;
import io.querator.client.work.Reject;
import io.querator.client.work.RetryLater;
import io.querator.client.work.Worker;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
import java.lang.reflect.AccessFlag;
import java.lang.reflect.Proxy;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class ReturnedValuesTest {
  record Input(int number) {}

  record Report(int sent, Object detail) {}

  /// Has the shape of Lambda's `SQSBatchResponse`.
  static final class BatchResponse {
    public List<String> getBatchItemFailures() {
      return List.of("declined");
    }
  }

  /// The queue has no `keep`, so a result that cannot be stored does not fail the job.
  private static final Task<Input, Object> TASK =
      TaskQueue.named("jobs").task("job", Input.class, Object.class);

  @AutoClose private final FakeNode node = new FakeNode();
  @AutoClose private final Tasks tasks = new Tasks(node.client());

  private Ending returning(Task<Input, Object> task, Object value) {
    tasks.enqueue(task, new Input(0));
    return node.queue("jobs").drain(tasks.worker().handle(task, _ -> value).build()).getFirst();
  }

  private Ending setting(Object value) {
    tasks.enqueue(TASK, new Input(0));
    TaskWorkerBuilder worker =
        tasks
            .worker()
            .handle(
                TASK,
                item -> {
                  item.setResult(value);
                  return null;
                });
    return node.queue("jobs").drain(worker.build()).getFirst();
  }

  private static Ending inStep(Object value) {
    return FakeQueue.runItem(item -> item.once("step", () -> value), 1);
  }

  private static Stream<Named<Object>> named(Object... values) {
    return Arrays.stream(values).map(value -> Named.of(value.getClass().getName(), value));
  }

  static Stream<Named<Object>> failures() {
    IOException error = new IOException("declined");
    return named(
        error,
        new Reject("declined"),
        Arrays.asList(1, null, error, new IOException("second")),
        Set.of(error),
        Map.of("a", error),
        Optional.of(error),
        new Object[] {"sent", error},
        new Report(1, error),
        List.of(completedFuture(1), failedFuture(error)),
        List.of(CompletableFuture.failedStage(error)),
        Map.of("batchItemFailures", List.of(Map.of("itemIdentifier", "declined"))),
        new BatchResponse());
  }

  @ParameterizedTest
  @MethodSource("failures")
  void retriesAfterAReturnedFailure(Object value) {
    assertThat(List.of(returning(TASK, value), setting(value), inStep(value)))
        .allSatisfy(ending -> {
          assertThat(ending.kind()).isEqualTo(Ending.Kind.RETRIED);
          assertThat(ending.error())
              .contains(" returned ", "declined", "; throw ")
              .doesNotContain("second");
        });
  }

  @Test
  void retriesAfterACancelledFutureOrAReturnedGiveBack() {
    FutureTask<Integer> cancelled = new FutureTask<>(() -> 1);
    cancelled.cancel(false);

    assertThat(List.of(inStep(List.of(cancelled)), returning(TASK, new GiveBack())))
        .map(Ending::kind)
        .containsOnly(Ending.Kind.RETRIED);
  }

  @Test
  void appliesRetryOnToTheReturnedException() {
    Task<Input, Object> task = TASK.retryOn(IOException.class);

    assertThat(returning(task, new IllegalStateException()).kind()).isEqualTo(Ending.Kind.REJECTED);
    assertThat(returning(task, new IOException()).kind()).isEqualTo(Ending.Kind.RETRIED);
  }

  static Stream<Named<Object>> failuresWithoutAnError() {
    return named(new BatchResponse(), new RetryLater("busy"), new GiveBack(), new Reject("never"));
  }

  @ParameterizedTest
  @MethodSource("failuresWithoutAnError")
  void appliesRetryOnToNoOtherFailure(Object value) {
    assertThat(returning(TASK.retryOn(IOException.class), value).kind())
        .isEqualTo(Ending.Kind.RETRIED);
  }

  @Test
  void retriesIfMiddlewareMakesTheErrorItsResult() {
    tasks.enqueue(TASK, new Input(0));
    Worker worker =
        Worker.builder(node.client(), "jobs")
            .use((item, next) -> {
              try {
                next.proceed();
              } catch (IOException e) {
                item.setResult(e);
              }
            })
            .handle(
                Codec.text(),
                _ -> {
                  throw new IOException("declined");
                })
            .build();

    assertThat(node.queue("jobs").drain(worker).getFirst().kind()).isEqualTo(Ending.Kind.RETRIED);
  }

  static Stream<Named<Object>> unfinished() {
    return named(
        List.of(failedFuture(new IOException()), new CompletableFuture<>()),
        Map.of("a", new FutureTask<>(() -> 1)),
        new Report(1, new CompletableFuture<>().minimalCompletionStage()),
        Stream.of(1),
        List.of(IntStream.of(1)),
        (Flow.Publisher<Integer>) _ -> {},
        implementationOf("org.reactivestreams.Publisher"));
  }

  /// Stands in for a type of a library that the client does not depend on.
  private static Object implementationOf(String name) {
    byte[] code =
        ClassFile.of()
            .build(
                ClassDesc.of(name),
                type ->
                    type.withFlags(AccessFlag.PUBLIC, AccessFlag.INTERFACE, AccessFlag.ABSTRACT));
    var loader =
        new ClassLoader() {
          final Class<?> type = defineClass(name, code, 0, code.length);
        };
    return Proxy.newProxyInstance(loader, new Class<?>[] {loader.type}, (_, _, _) -> name);
  }

  @ParameterizedTest
  @MethodSource("unfinished")
  void rejectsAfterUnfinishedWork(Object value) {
    assertThat(List.of(returning(TASK, value), setting(value), inStep(value)))
        .allSatisfy(ending -> {
          assertThat(ending.kind()).isEqualTo(Ending.Kind.REJECTED);
          assertThat(ending.error()).contains("returned unfinished work", "join()");
        });
  }

  @Test
  void closesAReturnedStream() {
    AtomicBoolean closed = new AtomicBoolean();

    returning(TASK, Stream.of(1).onClose(() -> closed.set(true)));

    assertThat(closed).isTrue();
  }

  @Test
  @SuppressWarnings("ReturnValueIgnored") // That is the mistake under test.
  void refusesAMethodReferenceThatWouldDropAStream() {
    Ending ending = FakeQueue.runItem(item -> item.once("step", List.of(1)::stream), 1);

    assertThat(ending.kind()).isEqualTo(Ending.Kind.REJECTED);
    assertThat(ending.error()).contains("unfinished work (java.util.stream.Stream)");
  }

  static Stream<Named<Object>> harmless() {
    return named(
        List.of(completedFuture(1)),
        Map.of("batchItemFailures", List.of()),
        Map.of("status", "rejected"),
        new TreeMap<>(Map.of(1, 2)),
        new Report(1, "error"),
        new int[] {1});
  }

  @ParameterizedTest
  @MethodSource("harmless")
  void completesAfterOtherValues(Object value) {
    assertThat(List.of(returning(TASK, value), setting(value), inStep(value)))
        .map(Ending::kind)
        .containsOnly(Ending.Kind.COMPLETED);
  }

  @Test
  void iteratesNoUnknownCollection() {
    List<Object> query =
        new AbstractList<>() {
          @Override
          public Object get(int index) {
            throw new AssertionError("the query has run");
          }

          @Override
          public int size() {
            return 1;
          }
        };

    assertThat(inStep(query).kind()).isEqualTo(Ending.Kind.COMPLETED);
  }
}
