package io.querator.client.internal.base;

import static io.querator.client.work.Internals.attemptOf;

import io.querator.client.QueratorException;
import io.querator.client.internal.steps.Attempt;
import io.querator.client.internal.steps.Step;
import io.querator.client.internal.worker.BatchLog;
import io.querator.client.internal.worker.Held;
import io.querator.client.work.Ending;
import io.querator.client.work.Internals;
import io.querator.client.work.Item;
import io.querator.client.work.Reject;
import io.querator.client.work.Summary;
import io.querator.client.work.Worker;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Logs a constant message and `key=value` pairs through `System.Logger`, which any logging library
/// can receive.
public final class Log {
  private static final System.Logger LOGGER = System.getLogger(Worker.class.getPackageName());

  private static final int CAUSES_MAX = 1_000;
  private static final Set<String> WARNED = ConcurrentHashMap.newKeySet();

  private Log() {}

  /// Logs a mistake in the program once in the life of the process.
  public static void warnOnce(String message, String queue) {
    if (WARNED.size() < CAUSES_MAX && WARNED.add(message + queue)) {
      warn(message, queue);
    }
  }

  public static void stepFailed(Attempt attempt, Step<?> step, int count, Throwable error) {
    withCause(
        Level.WARNING,
        "step failed: %s step=%s errors=%s/%s"
            .formatted(attempt, quote(step.name()), count, step.attempts()),
        error);
  }

  public static void aboutAttempt(String message, Attempt attempt, String problem) {
    LOGGER.log(Level.WARNING, message + ": " + attempt + error(problem));
  }

  public static void aboutStep(String message, Attempt attempt, Step<?> step) {
    LOGGER.log(Level.WARNING, message + ": " + attempt + " step=" + quote(step.name()));
  }

  public static void warn(String message, Item<?> item) {
    warn(item, message + ": " + describe(item));
  }

  private static void warn(Item<?> item, String line) {
    BatchLog batch = attemptOf(item).batchLog;
    if (batch == null || batch.admitsWarning(item.id())) {
      LOGGER.log(Level.WARNING, line);
    }
  }

  public static void lost(Item<?> item) {
    if (item.cancelMessage().isEmpty()) {
      warn("lease lost; the item may be delivered again", item);
    }
  }

  /// @param items those of one call of a batch handler
  public static void aboutCall(String message, List<Held> items) {
    LOGGER.log(Level.WARNING, message + ": " + describe(items));
  }

  public static void batchFailures(String queue, int items, int calls, Summary counts) {
    LOGGER.log(
        Level.WARNING,
        "a batch had failures: queue=%s items=%s calls=%s retried=%s rejected=%s released=%s lost=%s"
            .formatted(
                queue,
                items,
                calls,
                counts.retried(),
                counts.rejected(),
                counts.released(),
                counts.lost()));
  }

  public static void warn(String message, String queue, QueratorException cause) {
    LOGGER.log(
        Level.WARNING, message + ": queue=" + queue + error(String.valueOf(cause.getMessage())));
  }

  static void warn(String message, String queue) {
    LOGGER.log(Level.WARNING, message + ": queue=" + queue);
  }

  public static void unknownKind(Item<?> item) {
    warn(
        item,
        "item given back for another worker: "
            + item
            + error("no handler for kind '" + item.kind() + "'"));
  }

  public static void rejected(Item<?> item, String reason) {
    warn(item, "item rejected: " + describe(item) + error(reason));
  }

  /// @param text may be the page of a proxy, or quote a payload
  private static String error(String text) {
    return " error=" + quote(text);
  }

  public static String quote(String text) {
    return "\"" + text.replaceAll("[\\p{Cc}\"]+", " ") + "\"";
  }

  private static String describe(Item<?> item) {
    return item + (item.kind().isEmpty() ? "" : " kind=" + quote(item.kind()));
  }

  private static String describe(List<Held> call) {
    Item<?> first = call.get(0).item;
    return call.size() == 1 ? describe(first) : "queue=" + first.queue() + " items=" + call.size();
  }

  public static void handlerFailed(List<Held> call, Throwable cause) {
    withCause(Level.WARNING, "handler failed: " + describe(call), cause);
  }

  public static void failedInBatch(Item<?> item, Ending ending) {
    warn(item, "handler failed: " + describe(item) + firstLine(ending));
  }

  private static String firstLine(Ending ending) {
    return error(ending.error().lines().findFirst().orElse(""));
  }

  public static void handlerFailed(Item<?> item, Throwable cause) {
    withCause(Level.WARNING, "handler failed: " + describe(item), cause);
  }

  public static void failed(
      String message, Item<?> item, Ending ending, @Nullable Throwable thrown) {
    BatchLog batch = attemptOf(item).batchLog;
    if (batch != null && !batch.admitsLastFailure()) {
      return;
    }
    String text = message + ": " + describe(item) + firstLine(ending);
    Throwable cause = thrown instanceof Reject reject ? Internals.loggedError(reject) : thrown;
    if (cause == null) {
      LOGGER.log(Level.ERROR, text);
    } else {
      withCause(Level.ERROR, text, cause);
    }
  }

  private static void withCause(Level level, String text, Throwable cause) {
    try {
      LOGGER.log(level, text, MaskedErrors.mask(cause));
    } catch (RuntimeException | StackOverflowError unprintable) {
      LOGGER.log(level, text + error(Throwables.describe(cause)));
    }
  }

  public static void stuck(Item<?> item, StackTraceElement[] stack) {
    Throwable place = new Throwable("the handler is here");
    place.setStackTrace(stack);
    LOGGER.log(
        Level.ERROR,
        "a handler is stuck; it keeps its slot until it returns: "
            + describe(item)
            + " reason="
            + item.cancellation().orElseThrow(),
        place);
  }

  public static void unstuck(Item<?> item) {
    LOGGER.log(Level.WARNING, "a stuck handler has returned: " + describe(item));
  }

  public static void allStuck(String queue) {
    LOGGER.log(
        Level.ERROR,
        "all handlers are stuck; the worker runs nothing until it is restarted: queue=" + queue);
  }

  public static void notStored(String queue, Throwable cause) {
    withCause(
        Level.WARNING,
        "an item that was sent without waiting may not be stored; check the future of each such item: queue="
            + queue,
        cause);
  }

  public static void listenerFailed(String queue, Throwable cause) {
    withCause(Level.WARNING, "listener failed: queue=" + queue, cause);
  }

  public static void noSignals(IllegalArgumentException cause) {
    LOGGER.log(
        Level.WARNING,
        "signals will end the JVM without a grace period, as under -Xrs: " + cause.getMessage());
  }

  public static void ended(String queue, Throwable cause) {
    withCause(Level.ERROR, "worker has ended: queue=" + queue, cause);
  }
}
