package io.querator.client.work;

import io.querator.client.QueratorException;
import java.lang.System.Logger.Level;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Logs a constant message and `key=value` pairs through `System.Logger`, which any logging library
/// can receive.
final class Log {
  private static final System.Logger LOGGER = System.getLogger(Log.class.getPackageName());

  private static final int CAUSES_MAX = 1_000;
  private static final Set<String> WARNED = ConcurrentHashMap.newKeySet();

  private Log() {}

  /// Logs a mistake in the program once in the life of the process.
  static void warnOnce(String message, String queue) {
    if (WARNED.size() < CAUSES_MAX && WARNED.add(message + queue)) {
      warn(message, queue);
    }
  }

  static void tolerated(String problem, String queue) {
    warnOnce("strict mode would refuse this: " + problem, queue);
  }

  static void aboutStep(String message, Attempt attempt, Step<?> step) {
    LOGGER.log(Level.WARNING, message + ": " + attempt + " step=" + quote(step.name()));
  }

  static void warn(String message, Item<?> item) {
    LOGGER.log(Level.WARNING, message + ": " + item);
  }

  static void warn(String message, String queue, QueratorException cause) {
    LOGGER.log(
        Level.WARNING, message + ": queue=" + queue + error(String.valueOf(cause.getMessage())));
  }

  static void warn(String message, String queue) {
    LOGGER.log(Level.WARNING, message + ": queue=" + queue);
  }

  static void unknownKind(Item<?> item) {
    LOGGER.log(
        Level.WARNING,
        "item given back for another worker: "
            + item
            + error("no handler for kind '" + item.kind() + "'"));
  }

  static void rejected(Item<?> item, String reason) {
    LOGGER.log(Level.WARNING, "item rejected: " + item + error(reason));
  }

  /// @param text may be the page of a proxy, or quote a payload
  private static String error(String text) {
    return " error=" + quote(text);
  }

  static String quote(String text) {
    return "\"" + text.replaceAll("[\\p{Cc}\"]+", " ") + "\"";
  }

  static void handlerFailed(Item<?> item, Throwable cause) {
    try {
      LOGGER.log(Level.WARNING, "handler failed: " + item, cause);
    } catch (RuntimeException | StackOverflowError unprintable) {
      LOGGER.log(Level.WARNING, "handler failed: " + item + error(Throwables.describe(cause)));
    }
  }

  static void listenerFailed(String queue, Throwable cause) {
    LOGGER.log(Level.WARNING, "listener failed: queue=" + queue, cause);
  }

  static void noSignals(IllegalArgumentException cause) {
    LOGGER.log(
        Level.WARNING,
        "signals will end the JVM without a grace period, as under -Xrs: " + cause.getMessage());
  }

  static void ended(String queue, Throwable cause) {
    LOGGER.log(Level.ERROR, "worker has ended: queue=" + queue, cause);
  }
}
