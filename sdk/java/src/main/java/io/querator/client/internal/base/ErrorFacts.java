package io.querator.client.internal.base;

import static java.util.Objects.requireNonNullElse;

import io.querator.client.Credentials;
import io.querator.client.work.StepFailure;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Extracts a [StepFailure] from the exceptions of HTTP and database clients. It finds their
/// accessors by name, so that the client depends on none of those libraries.
public final class ErrorFacts {
  private static final int CAUSES_MAX = 10;
  private static final int NAME_BYTES_MAX = 200;
  private static final int MESSAGE_BYTES_MAX = 2_000;
  private static final int BODY_BYTES_MAX = 16_384;

  private static final List<String> STATUS =
      List.of("getStatusCode", "statusCode", "getStatus", "status", "getResponse.getStatus");
  private static final List<String> STATUS_NUMBER =
      List.of("value", "code", "getCode", "getStatusCode");
  private static final List<String> CODE =
      List.of("getSQLState", "awsErrorDetails.errorCode", "getErrorCode", "getCode", "code");

  /// Only accessors of a body that is already in memory.
  private static final List<String> BODY = List.of("getResponseBodyAsString", "contentUTF8");

  private static final Pattern USER_INFO = Pattern.compile("://[^/\\s\"]*@");
  private static final Pattern QUERY = Pattern.compile("(://[^?\\s\"]*+)(\\?[^\\s\"]*)?");

  private ErrorFacts() {}

  public static StepFailure of(Throwable thrown, TaskRules rules) {
    Throwable error = Throwables.unwrap(Throwables.normalize(thrown));
    List<Throwable> chain = Throwables.causes(error).limit(CAUSES_MAX).toList();
    String body = first(chain, BODY, ErrorFacts::asText);
    String code = first(chain, CODE, ErrorFacts::asText);
    return new StepFailure(
        Endings.storable(error.getClass().getSimpleName(), NAME_BYTES_MAX),
        Endings.storable(Credentials.mask(message(error, body)), MESSAGE_BYTES_MAX),
        first(chain, STATUS, ErrorFacts::asStatus),
        code == null ? null : Endings.storable(code, NAME_BYTES_MAX),
        body == null || !rules.failureBody() ? null : Endings.storable(body, BODY_BYTES_MAX));
  }

  private static String message(Throwable error, @Nullable String body) {
    String text = requireNonNullElse(error.getMessage(), "");
    // Spring quotes the response at the end of its message.
    int quote = body == null ? -1 : text.indexOf(": \"");
    String own = quote < 0 ? text : text.substring(0, quote);
    return QUERY.matcher(USER_INFO.matcher(own).replaceAll("://")).replaceAll("$1");
  }

  /// Reads a number, or an object such as Spring's `HttpStatus`, as an HTTP status.
  private static @Nullable Integer asStatus(@Nullable Object value) {
    return value != null && value.getClass().getSimpleName().contains("Status")
        ? first(List.of(value), STATUS_NUMBER, ErrorFacts::asStatusNumber)
        : asStatusNumber(value);
  }

  private static @Nullable Integer asStatusNumber(@Nullable Object value) {
    return value instanceof Integer status && status >= 100 && status <= 999 ? status : null;
  }

  private static @Nullable String asText(@Nullable Object value) {
    // JDBC reports a missing code as zero.
    boolean present =
        value instanceof Enum
            || (value instanceof String text && !text.isEmpty())
            || (value instanceof Integer number && number != 0);
    return present ? String.valueOf(value) : null;
  }

  private static <V> @Nullable V first(
      List<?> owners, List<String> paths, Function<@Nullable Object, @Nullable V> convert) {
    return owners.stream()
        .flatMap(owner -> paths.stream().map(path -> convert.apply(get(owner, path))))
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  private static @Nullable Object get(Object owner, String path) {
    Object value = owner;
    try {
      for (String name : path.split("\\.", -1)) {
        Method accessor = value.getClass().getMethod(name);
        value = accessor.trySetAccessible() ? accessor.invoke(value) : null;
        if (value == null) {
          return null;
        }
      }
      return value;
    } catch (ReflectiveOperationException | LinkageError absent) {
      return null;
    }
  }
}
