package io.querator.client.internal.base;

import io.querator.client.Credentials;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.stream.Stream;

/// Keeps the [Credentials] that an exception quotes out of logs and spans.
///
/// The Spring Boot starter uses this class, which is not part of the API.
public final class MaskedErrors {
  private static final int EXCEPTIONS_MAX = 100;

  /// Stands for an exception in a log or a span. Its message begins with the original's class.
  private static final class MaskedException extends Exception {
    private static final long serialVersionUID = 1;

    MaskedException(String text) {
      super(text);
    }
  }

  private MaskedErrors() {}

  /// Returns the exception itself, or a copy with the same stack traces if it quotes a credential.
  public static Throwable mask(Throwable thrown) {
    Set<Throwable> all = Collections.newSetFromMap(new IdentityHashMap<>());
    try {
      Throwable copy = copy(thrown, all);
      return all.stream()
              .map(Throwable::toString)
              .allMatch(text -> text.equals(Credentials.mask(text)))
          ? thrown
          : copy;
    } catch (RuntimeException | StackOverflowError unprintable) {
      return new MaskedException(Throwables.describe(thrown));
    }
  }

  private static Throwable copy(Throwable thrown, Set<Throwable> seen) {
    Throwable copy = new MaskedException(Credentials.mask(thrown.toString()));
    if (seen.size() < EXCEPTIONS_MAX && seen.add(thrown)) {
      copy.setStackTrace(thrown.getStackTrace());
      if (thrown.getCause() != null) {
        copy.initCause(copy(thrown.getCause(), seen));
      }
      Stream.of(thrown.getSuppressed()).forEach(other -> copy.addSuppressed(copy(other, seen)));
    }
    return copy;
  }
}
