package io.querator.client.work;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Masks the passwords and tokens that libraries quote in their exceptions. All SDKs pass the cases
/// in `tests/credentials.json`.
///
/// The Spring Boot starter uses this class, which is not part of the API.
public final class Credentials {
  private static final int EXCEPTIONS_MAX = 100;

  /// The first group of each pattern precedes the secret.
  private static final List<Pattern> PATTERNS =
      Stream.of(
              "(://)[^\\s/\"]+(?=@)",
              "(authorization[\"']?[:=] ?[\"'\\[]?(?:basic|bearer|token) |\\bbearer (?![a-z]{1,15}\\.?(?:[\\s,:;=]|$)))[\\w.~+/=-]+",
              "((?:password|passwd|secret|token|api[_-]?key|signature|[?&]key|[?&]sig)=[\"']?)[^\\s&;,\"')]+")
          .map(pattern -> Pattern.compile(pattern, Pattern.CASE_INSENSITIVE))
          .toList();

  /// Stands for an exception in a log or a span. Its message begins with the original's class.
  private static final class MaskedException extends Exception {
    private static final long serialVersionUID = 1;

    MaskedException(String text) {
      super(text);
    }
  }

  private Credentials() {}

  /// Returns the text with `***` in place of each credential.
  public static String mask(String text) {
    String masked = text;
    for (Pattern pattern : PATTERNS) {
      masked = pattern.matcher(masked).replaceAll("$1***");
    }
    return masked;
  }

  /// Returns the exception itself, or a copy with the same stack traces if it quotes a credential.
  public static Throwable mask(Throwable thrown) {
    Set<Throwable> all = Collections.newSetFromMap(new IdentityHashMap<>());
    try {
      Throwable copy = copy(thrown, all);
      return all.stream().map(Throwable::toString).allMatch(text -> text.equals(mask(text)))
          ? thrown
          : copy;
    } catch (RuntimeException | StackOverflowError unprintable) {
      return new MaskedException(Throwables.describe(thrown));
    }
  }

  private static Throwable copy(Throwable thrown, Set<Throwable> seen) {
    Throwable copy = new MaskedException(mask(thrown.toString()));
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
