package io.querator.connectors.sqs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The queue attributes that a client can set, with their valid values and defaults.
enum QueueAttribute {
  VISIBILITY_TIMEOUT("VisibilityTimeout", "30", between(0, 43_200)),
  RETENTION_PERIOD("MessageRetentionPeriod", "345600", between(60, 1_209_600)),
  DELAY_SECONDS("DelaySeconds", "0", between(0, 900)),
  WAIT_TIME_SECONDS("ReceiveMessageWaitTimeSeconds", "0", between(0, 20)),
  MAXIMUM_MESSAGE_SIZE("MaximumMessageSize", "1048576", between(1_024, 1_048_576)),
  REDRIVE_POLICY("RedrivePolicy", "", RedrivePolicy::normalize),
  FIFO_QUEUE("FifoQueue", "true", QueueAttribute::bool),
  CONTENT_BASED_DEDUPLICATION("ContentBasedDeduplication", "false", QueueAttribute::bool),
  DEDUPLICATION_SCOPE("DeduplicationScope", "queue", oneOf("queue", "messageGroup")),
  FIFO_THROUGHPUT_LIMIT("FifoThroughputLimit", "perQueue", oneOf("perQueue", "perMessageGroupId")),
  POLICY("Policy", "", QueueAttribute::policy),
  REDRIVE_ALLOW_POLICY("RedriveAllowPolicy", "", QueueAttribute::policy),
  KMS_MASTER_KEY_ID("KmsMasterKeyId", "", QueueAttribute::keyId),
  KMS_REUSE_PERIOD("KmsDataKeyReusePeriodSeconds", "", QueueAttribute::reusePeriod),
  MANAGED_SSE_ENABLED("SqsManagedSseEnabled", "false", QueueAttribute::bool);

  private static final int POLICY_BYTES_MAX = 20 * 1024;
  private static final int KEY_ID_LENGTH_MAX = 2_048;

  private final String text;
  private final String byDefault;

  @SuppressWarnings("ImmutableEnumChecker") // The rules have no state.
  private final Rule rule;

  @FunctionalInterface
  private interface Rule {
    /// Returns the form in which a value is stored and returned, or null if the value is invalid.
    /// An empty string removes the attribute.
    @Nullable String normalize(String value);
  }

  /// @param byDefault empty if the attribute is absent by default
  QueueAttribute(String text, String byDefault, Rule rule) {
    this.text = text;
    this.byDefault = byDefault;
    this.rule = rule;
  }

  static Optional<QueueAttribute> named(String text) {
    return Arrays.stream(values()).filter(one -> one.text.equals(text)).findFirst();
  }

  static SqsException unknown(String name) {
    return SqsError.INVALID_ATTRIBUTE_NAME.because(
        "Unknown Attribute " + SqsException.quoted(name) + ".");
  }

  /// Validates the attributes of a request, and returns their normalized values.
  ///
  /// @param fifo whether they are meant for a FIFO queue
  static Map<QueueAttribute, String> read(Map<String, String> given, boolean fifo) {
    Map<QueueAttribute, String> attributes = new EnumMap<>(QueueAttribute.class);
    given.forEach((name, value) -> {
      QueueAttribute attribute = named(name).orElseThrow(() -> unknown(name));
      attributes.put(attribute, attribute.check(value, fifo));
    });
    return attributes;
  }

  private String check(String value, boolean fifo) {
    if (!fifo && isFifoOnly()) {
      throw this == FIFO_QUEUE || this == CONTENT_BASED_DEDUPLICATION
          ? unknown(text)
          : SqsError.INVALID_ATTRIBUTE_NAME.because(
              "You can specify the " + text + " only when FifoQueue is set to true.");
    }
    String normalized = rule.normalize(value);
    String invalid = "Invalid value for the parameter " + text + ".";
    if (normalized == null) {
      throw SqsError.INVALID_ATTRIBUTE_VALUE.because(invalid);
    }
    if (this == FIFO_QUEUE && normalized.equals("false")) {
      throw SqsError.INVALID_ATTRIBUTE_VALUE.because(
          invalid + " Reason: Modifying queue type is not supported.");
    }
    return normalized;
  }

  /// The attribute's name in requests and responses.
  String text() {
    return text;
  }

  String byDefault() {
    return byDefault;
  }

  /// Returns false if the attribute is only stored and returned.
  boolean hasEffect() {
    return switch (this) {
      case FIFO_THROUGHPUT_LIMIT,
          POLICY,
          REDRIVE_ALLOW_POLICY,
          KMS_MASTER_KEY_ID,
          KMS_REUSE_PERIOD,
          MANAGED_SSE_ENABLED ->
          false;
      default -> true;
    };
  }

  /// Refuses a new value that asks for a protection, which a client would wrongly rely on.
  void checkPromisesNothing(String value) {
    String encryption = "Querator does not encrypt messages; encrypt the database's disks instead.";
    String policies = "Querator does not enforce policies; restrict access with API keys instead.";
    String reason =
        switch (this) {
          case KMS_MASTER_KEY_ID, MANAGED_SSE_ENABLED -> value.equals(byDefault) ? "" : encryption;
          case POLICY -> has(value, "Effect", "Deny") ? policies : "";
          case REDRIVE_ALLOW_POLICY ->
              has(value, "redrivePermission", "denyAll")
                      || has(value, "redrivePermission", "byQueue")
                  ? policies
                  : "";
          default -> "";
        };
    if (!reason.isEmpty()) {
      throw SqsError.INVALID_ATTRIBUTE_VALUE.because(
          "Invalid value for the parameter " + text + ". Reason: " + reason);
    }
  }

  private static boolean has(String policy, String field, String value) {
    return Json.readObject(policy).stream()
        .flatMap(object -> object.findValuesAsText(field).stream())
        .anyMatch(value::equalsIgnoreCase);
  }

  boolean isFifoOnly() {
    return this == FIFO_QUEUE
        || this == CONTENT_BASED_DEDUPLICATION
        || this == DEDUPLICATION_SCOPE
        || this == FIFO_THROUGHPUT_LIMIT;
  }

  /// Returns the value in a queue's `sqs` settings, or the default. The native API can store
  /// anything there, so an invalid value counts as absent.
  String in(Map<String, String> settings) {
    String stored = settings.get(text);
    return stored == null ? byDefault : requireNonNullElse(rule.normalize(stored), byDefault);
  }

  /// Whether two normalized values mean the same.
  boolean isSame(String one, String other) {
    return switch (this) {
      case REDRIVE_POLICY ->
          RedrivePolicy.parse(one)
              .map(RedrivePolicy::withoutRegion)
              .equals(RedrivePolicy.parse(other).map(RedrivePolicy::withoutRegion));
      case POLICY, REDRIVE_ALLOW_POLICY -> Json.readObject(one).equals(Json.readObject(other));
      default -> one.equals(other);
    };
  }

  private static Rule between(int min, int max) {
    return value -> {
      int number = Parameters.parseInteger(value).orElse(-1);
      return number < min || number > max ? null : Integer.toString(number);
    };
  }

  private static Rule oneOf(String first, String second) {
    return value -> value.equals(first) || value.equals(second) ? value : null;
  }

  private static @Nullable String bool(String value) {
    return oneOf("true", "false").normalize(value.toLowerCase(Locale.ROOT));
  }

  private static @Nullable String policy(String value) {
    boolean valid =
        value.getBytes(UTF_8).length <= POLICY_BYTES_MAX
            && MessageText.isValid(value)
            && Json.readObject(value).isPresent();
    return valid || value.isEmpty() ? value : null;
  }

  private static @Nullable String keyId(String value) {
    return value.length() <= KEY_ID_LENGTH_MAX && MessageText.isValid(value) ? value : null;
  }

  /// Terraform resets this attribute by setting it to the default of SQS.
  private static @Nullable String reusePeriod(String value) {
    String seconds = between(60, 86_400).normalize(value);
    return "300".equals(seconds) ? "" : seconds;
  }
}
