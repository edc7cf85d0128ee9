package io.querator.client.internal.client;

import io.querator.client.Limits;
import io.querator.client.Outcome;
import io.querator.client.QueratorException;
import io.querator.client.Text;
import io.querator.client.internal.base.Outputs;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.work.Internals;
import io.querator.client.work.NewItem;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// The checks that a node makes on a produce and [NewItem] does not, with a node's messages.
public final class ProduceChecks {
  public static final String WHILE_WAITING = "waiting";
  public static final String UNTIL_DONE = "done";

  private static final Pattern HEADER_NAME = Pattern.compile("[a-z0-9-]{1,64}");

  private ProduceChecks() {}

  /// @param key the idempotency key, or empty
  /// @throws QueratorException if a node would refuse the items
  public static void check(List<NewItem> items, String key) {
    long bytes = items.stream().mapToLong(item -> item.message().getSerializedSize()).sum();
    if (bytes > Limits.PRODUCE_BODY.bytes()) {
      throw new QueratorException(
          "request body exceeds " + Limits.PRODUCE_BODY.text() + " limit",
          Map.of("advice", Limits.PRODUCE_BODY_ADVICE));
    }
    require(
        items.stream().allMatch(item -> item.message().getQueueName().isEmpty()),
        "queue_name is invalid; an item can name its queue only in 'then' and 'parts'");
    items.forEach(item -> check(item.message()));
    require(key.isEmpty() || !Text.isBlank(key), "idempotency key is invalid; cannot be blank");
    require(
        Text.utf8Bytes(key) <= Limits.IDEMPOTENCY_KEY_BYTES_MAX,
        "idempotency key is invalid; cannot be greater than '256' bytes");
  }

  /// Checks the follow-ups or parts of a handler, but not whether their queues exist.
  public static void check(Outputs outputs) {
    List<QueueProduceItem> items = outputs.added();
    check(items.stream().map(item -> Internals.newItem(item).queue("")).toList(), "");
    require(
        !outputs.isSplit()
            || items.stream()
                .allMatch(part ->
                    !part.getReplace() && (part.getUnique() + part.getUniqueKey()).isEmpty()),
        "parts is invalid; a part cannot be unique");
  }

  /// Makes the checks that do not depend on the settings of a node.
  public static void check(QueueProduceItem item) {
    checkNoNul("kind", item.getKind());
    checkNoNul("reference", item.getReference());
    checkNoNul("encoding", item.getEncoding());
    checkName("tenant", item.getTenant());
    checkName("group", item.getGroup());
    checkName("unique_key", item.getUniqueKey());
    checkHeaders(item.getHeadersMap());
    require(
        !item.hasPriority()
            || (item.getPriority() >= Limits.PRIORITY_FIRST
                && item.getPriority() <= Limits.PRIORITY_LAST),
        "priority is invalid; must be from 1 to 5");
    require(
        item.getMaxDelay().isEmpty() || item.getReplace(),
        "max_delay is invalid; give it together with 'replace'");
    require(
        !(item.getGroup() + item.getUniqueKey()).isEmpty()
            || (!item.getReplace() && item.getUnique().isEmpty()),
        "group is invalid; 'unique' and 'replace' need one, which says what items are the same");
  }

  private static void checkHeaders(Map<String, String> headers) {
    StringBuilder all = new StringBuilder();
    headers.forEach((name, value) -> {
      require(
          HEADER_NAME.matcher(name).matches(),
          "headers is invalid; names have 1 to 64 characters of a-z, 0-9 and '-', not '"
              + name
              + "'");
      checkNoNul("headers", value);
      all.append(name).append(value);
    });
    require(
        Text.utf8Bytes(all.toString()) <= Limits.ITEM_HEADERS_BYTES_MAX,
        "headers is invalid; cannot be greater than '4096' bytes");
  }

  private static void checkName(String field, String name) {
    checkNoNul(field, name);
    require(
        name.codePointCount(0, name.length()) <= Limits.FLOW_NAME_CHARACTERS_MAX,
        field + " is invalid; cannot be greater than '500' characters");
  }

  private static void checkNoNul(String field, String text) {
    require(!Text.containsNul(text), field + " is invalid; cannot contain a NUL character");
  }

  public static void require(boolean condition, String message) {
    if (!condition) {
      throw new QueratorException(message, Outcome.NOT_EXECUTED);
    }
  }
}
