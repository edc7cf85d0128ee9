package io.querator.api.queue;

import io.querator.access.RequestChecks;
import io.querator.api.CallAccess;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.api.Texts;
import io.querator.api.field.Durations;
import io.querator.api.field.HiddenCharacters;
import io.querator.client.GoDuration;
import io.querator.client.Limits;
import io.querator.client.Permission;
import io.querator.client.RefusalCode;
import io.querator.client.Text;
import io.querator.client.message.QueueInfo;
import io.querator.service.ServedQueue;
import io.querator.storage.catalog.QueueDefinition;
import io.querator.storage.catalog.QueueRecord;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Validates a queue's definition. The checks are divided into groups, because different calls run
/// them in different orders.
public record QueueChecks(QueueLookup queues, int partitionsMax) {
  /// Makes the checks that need nothing but the request.
  static void syntax(QueueInfo info) {
    name(info.getQueueName());
    Timeouts _ = Timeouts.of(info);
    namespaceSyntax(info.getNamespace());
  }

  /// Rejects zero values, which an update would mistake for absent fields.
  static void positive(QueueInfo info) {
    Timeouts timeouts = Timeouts.of(info);
    checkPartitions(info.getRequestedPartitions());
    checkPositive("lease timeout", timeouts.lease());
    checkPositive("expire timeout", timeouts.expire());
  }

  /// Validates the name of a queue that is being created, changed or deleted.
  public static void name(String name) {
    if (Text.utf8Bytes(name) > Limits.QUEUE_NAME_BYTES_MAX) {
      throw Refusals.invalid("queue name is invalid; cannot be greater than '512' characters");
    }
    QueueLookup.checkNotBlank(name);
    text("queue name", name);
  }

  /// Applies the stricter rule for a newly chosen queue name or dead-letter queue name. Existing
  /// names that break this rule remain valid.
  static void newName(String field, String name) {
    int hidden = HiddenCharacters.firstIn(name);
    if (hidden >= 0) {
      throw Refusals.invalid(
          "%s is invalid; cannot contain control and format characters, which nobody sees, found U+%04X"
              .formatted(field, hidden));
    }
  }

  private static void text(String field, String text) {
    if (Text.containsWhiteSpace(text)) {
      throw Refusals.invalid(field + " is invalid; '" + text + "' cannot contain whitespace");
    }
    if (text.indexOf('~') >= 0) {
      throw Refusals.invalid(field + " is invalid; '" + text + "' cannot contain '~' character");
    }
    Texts.checkNoNul(field, text);
  }

  /// The timeouts of a queue. A timeout that the request does not give is zero.
  record Timeouts(Duration lease, Duration expire) {
    static Timeouts of(QueueInfo info) {
      checkLength("lease timeout", info.getLeaseTimeout());
      checkLength("expire timeout", info.getExpireTimeout());
      Duration expire = parse("expire timeout", info.getExpireTimeout(), "60m, 2h or 24h");
      Duration lease = parse("lease timeout", info.getLeaseTimeout(), "8m, 15m or 1h");
      return new Timeouts(lease, expire);
    }

    private static void checkLength(String field, String text) {
      if (Text.utf8Bytes(text) > Limits.QUEUE_TIMEOUT_TEXT_BYTES_MAX) {
        throw Refusals.invalid(field + " is invalid; cannot be greater than '15' characters");
      }
    }

    private static Duration parse(String field, String text, String examples) {
      if (text.isEmpty()) {
        return Duration.ZERO;
      }
      Duration given = Durations.parse(field, text, examples);
      boolean tooShort = !given.isNegative() && given.compareTo(Limits.QUEUE_TIMEOUT_MIN) < 0;
      return tooShort ? Duration.ZERO : given;
    }
  }

  /// Validates the syntax of a namespace's name, unless it is empty.
  private static void namespaceSyntax(String namespace) {
    if (!namespace.isEmpty()) {
      Refusals.translated(() -> {
        RequestChecks.namespace(namespace);
        return namespace;
      });
    }
  }

  /// Checks the dead-letter queue that `queue` names, if any.
  ///
  /// @param before the queue's current dead-letter queue
  void deadQueue(QueueInfo queue, String namespace, String before, CallAccess access) {
    if (isDeadQueueMissing(queue, namespace, before, access, this::known)) {
      throw Refusals.invalid(
          RefusalCode.NO_DEAD_QUEUE,
          "dead_queue does not exist; '"
              + queue.getDeadQueue()
              + "' was not found, create it first");
    }
  }

  /// As [#deadQueue], but a dead-letter queue that does not exist is not an error.
  ///
  /// @param lookup returns the queue with a name, or null
  boolean isDeadQueueMissing(
      QueueInfo queue,
      String namespace,
      String before,
      CallAccess access,
      Function<String, @Nullable QueueRecord> lookup) {
    String deadQueue = queue.getDeadQueue();
    if (deadQueue.isEmpty()) {
      return false;
    }
    if (Text.utf8Bytes(deadQueue) > Limits.DEAD_QUEUE_BYTES_MAX) {
      throw Refusals.invalid("dead queue is invalid; cannot be greater than '500' characters");
    }
    text("dead queue", deadQueue);
    if (!deadQueue.equals(before)) {
      newName("dead queue", deadQueue);
      if (!access.isFor(deadQueue)) {
        access.checkName(Permission.QUEUE_PRODUCE, deadQueue);
      }
    }
    if (deadQueue.equals(queue.getQueueName())) {
      throw Refusals.invalid("dead_queue cannot reference itself");
    }
    QueueRecord dead = lookup.apply(deadQueue);
    // A dead-letter queue may get one of its own later; that must not block updates of its sources.
    if (dead == null || deadQueue.equals(before)) {
      return dead == null;
    }
    if (!dead.definition().deadQueue().isEmpty() && !queue.getAllowDeadQueueChain()) {
      throw Refusals.invalidField(
          "dead_queue is invalid; '" + deadQueue + "' already has its own dead_queue configured",
          "dead_queue",
          "name a new queue, which queues.put creates; or set its dead_queue to \"\" first, which deletes the items that die in it");
    }
    if (dead.definition().keeping().topic()) {
      throw Refusals.invalid("dead_queue is invalid; '" + deadQueue + "' is a topic");
    }
    if (!dead.namespace().equals(namespace)) {
      // Dead-lettering must not put items into a queue that the caller cannot produce to.
      access.check(Permission.QUEUE_PRODUCE, dead.namespace(), deadQueue);
    }
    return false;
  }

  /// Returns the stored queue, even if another node has just created it, or null.
  @Nullable QueueRecord known(String name) {
    ServedQueue queue = queues.knownUnlessNew(name);
    return queue == null ? null : queue.record();
  }

  /// Makes the remaining checks, which apply to the complete definition.
  void definition(QueueDefinition definition) {
    if (Text.utf8Bytes(definition.reference()) > Limits.QUEUE_REFERENCE_BYTES_MAX) {
      throw Refusals.invalid(
          "reference field is invalid; cannot be greater than '2000' characters");
    }
    Texts.checkNoNul("reference", definition.reference());
    if (definition.maxAttempts() > Limits.QUEUE_MAX_ATTEMPTS_MAX) {
      throw Refusals.invalid("max attempts is invalid; cannot be greater than 65536");
    }
    if (definition.maxAttempts() < 0) {
      throw Refusals.invalid("max attempts is invalid; cannot be negative number");
    }
    checkPartitions(definition.partitions());

    if (definition.partitions() > partitionsMax) {
      throw Refusals.invalid("partitions is invalid; cannot be greater than " + partitionsMax);
    }
    checkPositive("lease timeout", definition.leaseTimeout());
    checkPositive("expire timeout", definition.expireTimeout());
    if (definition.leaseTimeout().compareTo(definition.expireTimeout()) > 0) {
      throw Refusals.invalid(
          "lease timeout is too long; "
              + GoDuration.format(definition.leaseTimeout())
              + " cannot be greater than the expire timeout "
              + GoDuration.format(definition.expireTimeout()));
    }
  }

  /// A queue from the SQS API deletes its dead items although nobody has asked for that, so a limit
  /// on attempts would delete every failing item. A stored limit may stay.
  ///
  /// @param before null for a new queue
  static void sqsAttempts(@Nullable QueueDefinition before, QueueDefinition after) {
    if (dropsFailingMessages(after) && (before == null || !dropsFailingMessages(before))) {
      throw Refusals.invalid(
          "max attempts is invalid; an SQS queue would delete its failing items, so name a dead_queue or send 0");
    }
  }

  private static boolean dropsFailingMessages(QueueDefinition queue) {
    return queue.isFromSqs() && queue.dropsDead() && queue.maxAttempts() > 0;
  }

  private static void checkPartitions(int count) {
    if (count < Limits.PARTITIONS_MIN) {
      throw required("partitions is invalid; cannot be less than 1", "requested_partitions");
    }
  }

  private static void checkPositive(String field, Duration timeout) {
    if (!timeout.isPositive()) {
      String problem = timeout.isZero() ? "empty" : "negative";
      throw required(field + " is invalid; cannot be " + problem, field.replace(' ', '_'));
    }
  }

  /// Names all required fields at once, so that the caller is not refused three times in a row.
  private static ReplyException required(String message, String field) {
    String advice =
        "requested_partitions, lease_timeout and expire_timeout must be above 0;"
            + " queues.create requires all three, and queues.put has defaults for them";
    return Refusals.invalidField(message, field, advice);
  }

  /// The subscribers of an ordinary queue would get nothing until a worker completes its items.
  static void staysWhatItIs(boolean wantsTopic, QueueRecord queue) {
    if (wantsTopic && !queue.definition().keeping().topic()) {
      throw Refusals.invalid(
          "topic is invalid; '%s' is not a topic, and an existing queue cannot become one: delete it and create it again, or use another name"
              .formatted(queue.name()));
    }
  }
}
