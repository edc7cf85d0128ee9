package io.querator.client.internal.base;

import io.querator.client.Credentials;
import io.querator.client.Limits;
import io.querator.client.Text;
import io.querator.client.internal.steps.Attempt;
import io.querator.client.internal.worker.BatchCall;
import io.querator.client.internal.worker.HeldItems;
import io.querator.client.work.Verdict;
import java.io.PrintWriter;
import java.io.Writer;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Inspects what a handler has thrown. An exception is the application's code, so its methods may
/// throw, and its causes may form a cycle.
public final class Throwables {
  private static final int WRAPPERS_MAX = 16;
  private static final int PARTS_MAX = 16;
  private static final int TRACES_MAX = 3;
  private static final String MORE_FRAMES = "\n\t...";

  /// The classes that call handlers.
  private static final Set<String> WORKER_CLASSES =
      Set.of(HeldItems.class.getName(), BatchCall.class.getName());

  /// A long message must leave room for the causes.
  private static final int PART_CHARS_MAX = Limits.ITEM_ERROR_BYTES_MAX / 2;

  private Throwables() {}

  /// Returns the [Verdict] that a future or a reflective call has wrapped, or else `thrown` in a
  /// form that loggers and tracers can print.
  public static Throwable normalize(Throwable thrown) {
    try {
      Throwable inner = unwrap(thrown);
      if (inner instanceof Verdict) {
        return inner;
      }
      // Loggers, tracers and the worker each call other methods of the exception.
      thrown.printStackTrace(new PrintWriter(Writer.nullWriter()));
      String unused = thrown.getMessage() + stackTrace(thrown, 0);
      return thrown;
    } catch (Throwable unprintable) {
      return new IllegalStateException("an exception cannot be printed: " + describe(thrown));
    }
  }

  /// Returns the exception that futures or reflective calls have wrapped, or else `thrown`.
  public static Throwable unwrap(Throwable thrown) {
    Throwable inner = thrown;
    for (int i = 0; i < WRAPPERS_MAX && isWrapper(inner) && inner.getCause() != null; i++) {
      inner = inner.getCause();
    }
    return inner;
  }

  /// Returns `thrown`, followed by its causes.
  public static Stream<Throwable> causes(Throwable thrown) {
    return Stream.iterate(thrown, Objects::nonNull, Throwables::causeOf).limit(PARTS_MAX);
  }

  private static @Nullable Throwable causeOf(Throwable thrown) {
    try {
      return thrown.getCause();
    } catch (RuntimeException | StackOverflowError unreadable) {
      return null;
    }
  }

  /// Returns the outermost verdict among `thrown` and its causes.
  public static Optional<Throwable> verdictIn(Throwable thrown) {
    return causes(thrown).filter(Verdict.class::isInstance).findFirst();
  }

  /// Returns the [Verdict] that a lambda has wrapped in another exception, or else `thrown`.
  public static Throwable unwrapVerdict(Throwable thrown) {
    return verdictIn(thrown).orElse(thrown);
  }

  public static boolean isUnwind(Throwable thrown) {
    return causes(thrown).anyMatch(Attempt.Unwind.class::isInstance);
  }

  /// Throws any exception unchanged, without declaring it.
  @SuppressWarnings("unchecked") // The cast is erased, and callers infer RuntimeException.
  public static <E extends Throwable> RuntimeException rethrow(Throwable thrown) throws E {
    throw (E) thrown;
  }

  private static boolean isWrapper(Throwable thrown) {
    return thrown instanceof CompletionException
        || thrown instanceof ExecutionException
        || thrown instanceof InvocationTargetException
        || thrown instanceof UndeclaredThrowableException;
  }

  /// Describes an exception with its causes and suppressed exceptions, such as `java.lang.
  /// IllegalStateException: upload failed; caused by java.io.IOException: disk full`.
  ///
  /// Credentials are masked before each text is cut.
  public static String describe(Throwable thrown) {
    StringBuilder text = new StringBuilder();
    append("", thrown, text, Collections.newSetFromMap(new IdentityHashMap<>()));
    return text.toString();
  }

  private static void append(
      String prefix, Throwable thrown, StringBuilder text, Set<Throwable> seen) {
    if (seen.size() == PARTS_MAX || !seen.add(thrown)) {
      return;
    }
    String part;
    Throwable cause = null;
    try {
      cause = thrown.getCause();
      part = Credentials.mask(thrown.toString().strip());
    } catch (Throwable unprintable) {
      part = thrown.getClass().getName();
    }
    // The message of `new RuntimeException(cause)` already is that of its cause.
    if (!text.toString().endsWith(part)) {
      int chars = cause == null ? part.length() : Math.min(part.length(), PART_CHARS_MAX);
      text.append(prefix).append(part, 0, chars);
    }
    if (cause != null) {
      append("; caused by ", cause, text, seen);
    }
    for (Throwable suppressed : thrown.getSuppressed()) {
      append("; suppressed ", suppressed, text, seen);
    }
  }

  /// The stack traces of an exception and its causes, to be appended to its description. The frames
  /// of the worker are left out. If the rest is too long, the frames nearest to each `throw` are
  /// kept.
  ///
  /// @param thrown has been [normalized][#normalize]
  public static String stackTrace(Throwable thrown, int bytesMax) {
    List<Throwable> chain = new ArrayList<>();
    for (Throwable each = thrown;
        each != null && chain.size() < TRACES_MAX && !chain.contains(each);
        each = each.getCause()) {
      chain.add(each);
    }
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < chain.size(); i++) {
      String heading = i == 0 ? "" : "\nCaused by: " + chain.get(i).getClass().getName();
      int room = (bytesMax - Text.utf8Bytes(text.toString())) / (chain.size() - i);
      text.append(frames(heading, chain.get(i), room));
    }
    return text.toString();
  }

  private static String frames(String heading, Throwable thrown, int bytesMax) {
    StringBuilder kept = new StringBuilder();
    for (StackTraceElement frame : thrown.getStackTrace()) {
      if (WORKER_CLASSES.contains(frame.getClassName())) {
        break;
      }
      String line = "\n\tat " + frame;
      if (Text.utf8Bytes(heading + kept + line + MORE_FRAMES) > bytesMax) {
        return kept.isEmpty() ? "" : heading + kept + MORE_FRAMES;
      }
      kept.append(line);
    }
    return heading + kept;
  }
}
