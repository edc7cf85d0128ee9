package io.querator.access;

import static io.querator.client.Limits.NAMESPACE_BYTES_MAX;

import io.querator.client.Limits;
import io.querator.client.Permission;
import io.querator.client.Text;
import java.util.List;

/// Request validation that does not depend on stored data.
public final class RequestChecks {
  private static final int NAME_BYTES_MAX = 128;
  private static final int TAG_BYTES_MAX = 16;

  private RequestChecks() {}

  /// Validates the syntax of a namespace name.
  ///
  /// @throws AccessRefusal if the name is invalid
  public static void namespace(String name) {
    checkLength("namespace name", name, NAMESPACE_BYTES_MAX);
    checkGiven("namespace name", name);
    if (Text.containsWhiteSpace(name)) {
      throw invalid("namespace name", "'" + name + "' cannot contain whitespace");
    }
    if (name.indexOf('~') >= 0) {
      throw invalid("namespace name", "'" + name + "' cannot contain '~' character");
    }
    checkNoNul("namespace name", name);
    checkNoColon("namespace name", name);
  }

  /// Returns `_system` if the namespace is empty.
  static String orSystem(String namespace) {
    return namespace.isEmpty() ? Limits.SYSTEM_NAMESPACE : namespace;
  }

  /// Validates the tag that becomes part of an API key's text.
  static void checkTag(String field, String tag) {
    if (Text.utf8Bytes(tag) > TAG_BYTES_MAX) {
      throw invalid(field, "cannot be greater than 16 characters");
    }
    if (!tag.chars().allMatch(c -> c >= '0' && c <= '9' || c >= 'a' && c <= 'z')) {
      throw invalid(field, "must be lowercase alphanumeric only");
    }
  }

  /// Validates the length of the name of a user, key or role.
  static void checkNameLength(String field, String name) {
    checkLength(field, name, NAME_BYTES_MAX);
  }

  static void checkLength(String field, String text, int bytesMax) {
    if (Text.utf8Bytes(text) > bytesMax) {
      throw invalid(field, "cannot be greater than '" + bytesMax + "' characters");
    }
  }

  static void checkGiven(String field, String text) {
    if (Text.isBlank(text)) {
      throw invalid(field, "cannot be empty");
    }
  }

  static void checkNoNul(String field, String text) {
    if (Text.containsNul(text)) {
      throw invalid(field, "cannot contain a NUL character");
    }
  }

  static void checkNoColon(String field, String text) {
    if (text.indexOf(':') >= 0) {
      throw invalid(field, "'" + text + "' cannot contain ':' character");
    }
  }

  /// @param groups whether the wildcards `*` and `queue.*` are allowed
  static PermissionSet permissions(List<String> texts, boolean groups) {
    for (String text : texts) {
      boolean group =
          text.equals(PermissionSet.EVERYTHING) || text.equals(PermissionSet.ALL_OF_QUEUES);
      if (!(groups && group) && Permission.of(text).isEmpty()) {
        throw invalid("permission", "'" + text + "' is not a recognized permission");
      }
    }
    return PermissionSet.of(texts.stream().distinct().toList());
  }

  static AccessRefusal invalid(String field, String why) {
    return AccessRefusal.invalid(field + " is invalid; " + why);
  }
}
