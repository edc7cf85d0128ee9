package io.querator.connectors.sqs;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The value of the queue attribute `RedrivePolicy`.
///
/// @param targetArn the ARN of the dead-letter queue
record RedrivePolicy(String targetArn, int maxReceiveCount) {
  private static final String TARGET = "deadLetterTargetArn";
  private static final String COUNT = "maxReceiveCount";
  private static final int COUNT_DEFAULT = 10;
  private static final int COUNT_MAX = 1_000;
  private static final Pattern ARN_CHARACTERS = Pattern.compile("[!-~]{1,512}");

  /// Returns empty if `json` is not a valid policy.
  static Optional<RedrivePolicy> parse(String json) {
    return Json.readObject(json)
        .flatMap(policy -> {
          String arn = policy.path(TARGET).asText();
          int count =
              policy.hasNonNull(COUNT)
                  ? Parameters.parseInteger(policy.get(COUNT).asText()).orElse(0)
                  : COUNT_DEFAULT;
          boolean valid =
              ARN_CHARACTERS.matcher(arn).matches()
                  && Addresses.nameInArn(arn).isPresent()
                  && count >= 1
                  && count <= COUNT_MAX;
          return valid ? Optional.of(new RedrivePolicy(arn, count)) : Optional.empty();
        });
  }

  /// Returns the canonical form of a policy, or null if it is invalid. An empty string stays empty.
  static @Nullable String normalize(String json) {
    return json.isEmpty() ? "" : parse(json).map(RedrivePolicy::json).orElse(null);
  }

  /// The name of the dead-letter queue.
  String target() {
    return Addresses.nameInArn(targetArn).orElseThrow();
  }

  /// This policy without the region and account, which have no meaning in requests.
  RedrivePolicy withoutRegion() {
    return new RedrivePolicy("arn:aws:sqs:::" + target(), maxReceiveCount);
  }

  String json() {
    return new String(
        Json.write(Json.object().put(TARGET, targetArn).put(COUNT, maxReceiveCount)), UTF_8);
  }

  SqsException invalid(String reason) {
    return SqsException.invalid("RedrivePolicy", json(), reason);
  }

  SqsException missingTarget() {
    return invalid("Dead letter target does not exist.");
  }
}
