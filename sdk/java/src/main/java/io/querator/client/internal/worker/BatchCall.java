package io.querator.client.internal.worker;

import static io.querator.client.work.Internals.attemptOf;
import static java.util.Objects.requireNonNull;

import io.opentelemetry.context.Context;
import io.querator.client.internal.base.Endings;
import io.querator.client.internal.base.Telemetry;
import io.querator.client.internal.base.Throwables;
import io.querator.client.internal.values.Payloads;
import io.querator.client.work.Ending;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One call of a batch handler, which runs on the handler's thread and changes no outcome itself.
///
/// @param route null if the worker has no handler for these items
public record BatchCall(Handlers handlers, @Nullable BatchRoute<?> route, List<Held> items) {
  /// An error that was thrown or that marks an item, and the outcome that it stands for.
  public record Failure(Throwable error, Ending ending) {}

  public sealed interface Result {}

  /// These items cannot be passed to the handler, which has therefore not been called.
  record Undecodable(Map<Held, Failure> failures) implements Result {}

  record Returned(Map<Held, Failure> marks, Context trace) implements Result {}

  public record Thrown(Failure failure, Context trace) implements Result {}

  /// @param telemetry null in a fake
  public Result run(@Nullable Telemetry telemetry, boolean stackTraces) {
    Map<Held, Failure> undecodable = decode(stackTraces);
    if (!undecodable.isEmpty()) {
      return new Undecodable(undecodable);
    }
    Telemetry.Operation process = telemetry == null ? null : telemetry.process(items);
    Context trace = process == null ? Context.current() : process.context();
    Throwable thrown = handle(trace);
    Result result =
        thrown == null
            ? new Returned(marks(stackTraces), trace)
            : new Thrown(failure(thrown, stackTraces), trace);
    if (process != null) {
      process.endHandler(result instanceof Thrown one ? one.failure().error() : null);
    }
    return result;
  }

  private Map<Held, Failure> decode(boolean stackTraces) {
    Map<Held, Failure> failures = new LinkedHashMap<>();
    Payloads.Decoder<?> decoder = route == null ? null : route.decoder.forBatch();
    for (Held held : items) {
      try {
        if (held.decoded == null) {
          held.decoded = handlers.decode(decoder, held.item);
        }
      } catch (Throwable e) {
        failures.put(held, failure(e, stackTraces));
      }
    }
    return failures;
  }

  /// Returns what the handler has thrown, or null if it has returned.
  @SuppressWarnings("try") // the scope is only opened and closed
  private @Nullable Throwable handle(Context trace) {
    try (io.opentelemetry.context.Scope scope = trace.makeCurrent()) {
      requireNonNull(route).handle(items);
      return null;
    } catch (Throwable e) {
      return e;
    }
  }

  private Map<Held, Failure> marks(boolean stackTraces) {
    Map<Held, Failure> marks = new HashMap<>();
    for (Held held : items) {
      Exception mark = attemptOf(held.item).mark;
      if (mark != null) {
        marks.put(held, failure(mark, stackTraces));
      }
    }
    return marks;
  }

  private static Failure failure(Throwable thrown, boolean stackTraces) {
    Throwable error = Throwables.normalize(Throwables.unwrapVerdict(thrown));
    Ending ending = Endings.of(error);
    return new Failure(error, stackTraces ? Endings.withStackTrace(ending, error) : ending);
  }
}
