package io.querator.connectors.outbox;

import static java.util.Objects.requireNonNull;

import io.querator.api.Refusals;
import io.querator.client.message.QueueProduceItem;
import io.querator.storage.catalog.NamePattern;
import io.querator.storage.outbox.OutboxRow;
import java.util.List;
import java.util.function.Function;

/// What one outbox accepts.
///
/// @param name identifies the outbox in the partitions' receipts
/// @param setting the prefix of its settings for error messages, such as `outboxes.0`
/// @param namespaces the namespaces whose queues it may feed
/// @param queues the queues that it may feed
/// @param rowBytesMax the size of the largest row
/// @param options decodes the `options` column, and throws an [IllegalArgumentException] that says
///   what is wrong
public record OutboxRules(
    String name,
    String setting,
    List<NamePattern> namespaces,
    List<NamePattern> queues,
    long rowBytesMax,
    Function<String, QueueProduceItem> options) {
  public OutboxRules {
    requireNonNull(name, "name");
    requireNonNull(setting, "setting");
    namespaces = List.copyOf(namespaces);
    queues = List.copyOf(queues);
    requireNonNull(options, "options");
  }

  /// @throws ReplyException if the outbox may not feed a queue of this name
  void checkQueue(String queue) {
    check(queues, queue, ".queues");
  }

  /// @throws ReplyException if the outbox may not feed the queues of this namespace
  void checkNamespace(String namespace) {
    check(namespaces, namespace, ".namespace");
  }

  boolean mayFeed(String namespace, String queue) {
    return namespaces.stream().anyMatch(pattern -> pattern.matches(namespace))
        && queues.stream().anyMatch(pattern -> pattern.matches(queue));
  }

  private void check(List<NamePattern> allowed, String text, String key) {
    if (allowed.stream().noneMatch(pattern -> pattern.matches(text))) {
      throw Refusals.invalid("queue is not allowed; see " + setting + key);
    }
  }

  /// Converts a row to the item that a client would have produced.
  ///
  /// @throws ReplyException if the row's `options` are invalid
  QueueProduceItem item(OutboxRow row) {
    QueueProduceItem given = decode(row.options());
    if (!given.getKind().isEmpty()) {
      throw Refusals.invalid("options is invalid; put 'kind' into the column kind");
    }
    if (!given.getUtf8().isEmpty()) {
      throw Refusals.invalid("options is invalid; put 'utf8' into the column payload");
    }
    if (given.hasJson() && !given.getJson().equals("null")) {
      throw Refusals.invalid("options is invalid; put 'json' into the column payload");
    }
    if (!given.getBytes().isEmpty() && !row.payload().isEmpty()) {
      throw Refusals.invalid("options is invalid; give either 'bytes' or the column payload");
    }
    return given.toBuilder().clearJson().setKind(row.kind()).setUtf8(row.payload()).build();
  }

  private QueueProduceItem decode(String json) {
    try {
      return json.isEmpty() ? QueueProduceItem.getDefaultInstance() : options.apply(json);
    } catch (IllegalArgumentException e) {
      throw Refusals.invalid("options is invalid; " + e.getMessage());
    }
  }
}
