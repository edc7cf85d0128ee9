package io.querator.storage.state;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The client ids and unique keys that the SQS adapter uses. A partition recognizes them in order
/// to apply the rules of SQS. They are stored, so their forms must not change.
public final class SqsNames {
  private static final String CLIENT_PREFIX = "sqs/";
  private static final Pattern CLIENT = Pattern.compile(CLIENT_PREFIX + "[^/]+/[^/]*:[0-9]+");
  private static final Pattern QUEUE_SCOPE_KEY = Pattern.compile("([0-9]{1,9}) {2}([!-~]+)");

  private SqsNames() {}

  /// @param connection the client's address and port, separated by a colon
  public static String clientId(String node, String connection) {
    return CLIENT_PREFIX + node + "/" + connection;
  }

  public static boolean isClientId(String id) {
    return id.startsWith(CLIENT_PREFIX) && CLIENT.matcher(id).matches();
  }

  /// Returns the unique key of a FIFO message. No SQS identifier contains a space, so different
  /// parts cannot give the same key.
  ///
  /// @param purges how often the queue has been purged
  /// @param group empty if the deduplication scope is the whole queue
  public static String uniqueKey(int purges, String group, String deduplicationId) {
    return purges + " " + group + " " + deduplicationId;
  }

  /// Converts a [#uniqueKey] whose scope is the queue to the key whose scope is `group`. Returns
  /// empty for any other key.
  public static Optional<String> inGroupScope(String key, String group) {
    Matcher parts = QUEUE_SCOPE_KEY.matcher(key);
    return parts.matches()
        ? Optional.of(uniqueKey(Integer.parseInt(parts.group(1)), group, parts.group(2)))
        : Optional.empty();
  }
}
