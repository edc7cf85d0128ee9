package io.querator.spring;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.ReceiverContext;
import io.micrometer.observation.transport.SenderContext;
import io.querator.client.internal.base.MaskedErrors;
import io.querator.client.task.ObjectTask;
import io.querator.client.work.Item;
import io.querator.client.work.Middleware;
import io.querator.client.work.NewItem;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.slf4j.MDC;

/// Times enqueues and attempts with Micrometer, whose tracing carries the trace in the job's
/// headers.
final class Observations implements Middleware {
  /// Baggage is left out, because a caller's large or invalid header would make a node refuse the
  /// job.
  private static final Pattern TRACE_HEADER =
      Pattern.compile("(?i)traceparent|tracestate|b3|x-b3-[a-z]+");

  private final ObservationRegistry registry;
  private final Set<String> kinds = ConcurrentHashMap.newKeySet();

  Observations(ObservationRegistry registry) {
    this.registry = registry;
  }

  /// Only the kinds of handlers become tags, so that producers cannot create unlimited meters.
  void addKind(String kind) {
    kinds.add(kind);
  }

  /// @param action gets a function that adds the trace to a job
  void enqueue(ObjectTask<?, ?> task, Consumer<UnaryOperator<NewItem>> action) {
    Map<String, String> headers = new HashMap<>();
    SenderContext<Object> context =
        new SenderContext<>((carrier, name, value) -> headers.put(name, value));
    context.setCarrier(headers);
    create("querator.enqueue", context, task.queue(), task.kind())
        .observe(() -> action.accept(item -> withTrace(item, headers)));
  }

  private static NewItem withTrace(NewItem item, Map<String, String> headers) {
    for (Map.Entry<String, String> header : headers.entrySet()) {
      if (TRACE_HEADER.matcher(header.getKey()).matches()) {
        item = item.header(header.getKey().toLowerCase(Locale.ROOT), header.getValue());
      }
    }
    return item;
  }

  @Override
  public void around(Item<byte[]> item, Next next) throws Exception {
    ReceiverContext<Item<?>> context =
        new ReceiverContext<>((job, name) -> job.headers().get(name.toLowerCase(Locale.ROOT)));
    context.setCarrier(item);
    String kind = kinds.contains(item.kind()) ? item.kind() : "unknown";
    // ThreadState removes this key.
    MDC.put("jobId", item.origin());
    observe(
        create("querator.job", context, item.queue(), kind)
            .highCardinalityKeyValue("job.id", item.origin()),
        next);
  }

  /// Observes one call of a batch handler, whose jobs can belong to many traces.
  void aroundBatch(ObjectTask<?, ?> task, int jobs, Next next) throws Exception {
    observe(
        create("querator.job", new Observation.Context(), task.queue(), task.kind())
            .highCardinalityKeyValue("job.count", Integer.toString(jobs)),
        next);
  }

  /// Like `observeChecked`, which would give spans the passwords that an exception quotes.
  private static void observe(Observation observation, Next next) throws Exception {
    observation.start();
    try (Observation.Scope _ = observation.openScope()) {
      next.proceed();
    } catch (Exception | Error e) {
      observation.error(MaskedErrors.mask(e));
      throw e;
    } finally {
      observation.stop();
    }
  }

  private Observation create(String name, Observation.Context context, String queue, String kind) {
    return Observation.createNotStarted(name, () -> context, registry)
        .lowCardinalityKeyValue("queue", queue)
        .lowCardinalityKeyValue("kind", kind);
  }
}
