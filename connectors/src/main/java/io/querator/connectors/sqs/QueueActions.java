package io.querator.connectors.sqs;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.querator.access.AccessRecord.ApiKey;
import io.querator.api.Caller;
import io.querator.api.ReplyException;
import io.querator.api.queue.QueueDirectory;
import io.querator.client.Call;
import io.querator.client.Permission;
import io.querator.client.RefusalCode;
import io.querator.client.message.QueueClearRequest;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueuesDeleteRequest;
import io.querator.client.message.StringMap;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The actions that create, describe, change and delete a queue.
final class QueueActions {

  private static final String WAITING = "ApproximateNumberOfMessages";
  private static final String LEASED = "ApproximateNumberOfMessagesNotVisible";
  private static final String DELAYED = "ApproximateNumberOfMessagesDelayed";
  private static final String ARN = "QueueArn";
  private static final String CREATED = "CreatedTimestamp";
  private static final String MODIFIED = "LastModifiedTimestamp";
  private static final Set<String> READ_ONLY =
      Set.of("All", WAITING, LEASED, DELAYED, ARN, CREATED, MODIFIED);

  private QueueActions() {}

  static ObjectNode create(Session session, Parameters parameters) {
    session.checkNotQueuePath("CreateQueue");
    String name = parameters.required("QueueName");
    Map<String, String> given = parameters.textsByName("Attributes");
    boolean saysFifo = "true".equalsIgnoreCase(given.get(QueueAttribute.FIFO_QUEUE.text()));
    if (!SqsQueue.isValidName(name) || (saysFifo && !SqsQueue.isFifo(name))) {
      throw invalidName(saysFifo);
    }
    Optional<SqsQueue> existing =
        session
            .lookUp(Permission.QUEUE_CREATE, access -> session.queues().findIfShown(name, access))
            .map(SqsQueue::new);
    if (existing.isEmpty() && SqsQueue.isFifo(name) && !saysFifo) {
      throw invalidName(false);
    }
    Map<QueueAttribute, String> attributes = QueueAttribute.read(given, SqsQueue.isFifo(name));
    // JSON calls this parameter `tags` in this action only.
    Map<String, String> tags =
        TagActions.read(parameters, parameters.tree().has("tags") ? "tags" : "Tags");
    if (existing.isPresent() || !createNew(session, name, attributes, tags)) {
      SqsQueue queue = existing.orElseGet(() -> session.queueWithAnyPermission(name));
      checkSame(queue, attributes, session.addresses());
    }
    return Json.object().put("QueueUrl", session.addresses().url(name));
  }

  /// Returns false if the queue exists.
  private static boolean createNew(
      Session session,
      String name,
      Map<QueueAttribute, String> attributes,
      Map<String, String> tags) {
    attributes.forEach(QueueAttribute::checkPromisesNothing);
    QueueInfo.Builder info =
        QueueChanges.create(name, attributes).setTags(StringMap.newBuilder().putAllEntries(tags));
    ApiKey key = session.caller().rights().key();
    if (key != null) {
      info.setNamespace(key.scope());
    }
    try {
      session.call(Call.QUEUES_CREATE, info.build());
    } catch (ReplyException e) {
      if (NativeErrors.is(e, RefusalCode.QUEUE_EXISTS)) {
        return false;
      }
      checkTargetFound(e, attributes);
      throw e;
    }
    return true;
  }

  private static SqsException invalidName(boolean fifo) {
    return SqsException.invalid(
        fifo
            ? "The name of a FIFO queue can only include alphanumeric characters, hyphens, or"
                + " underscores, must end with .fifo suffix and be 1 to 80 in length."
            : "Can only include alphanumeric characters, hyphens, or underscores. 1 to 80 in"
                + " length. A name that ends with .fifo needs the attribute FifoQueue=true.");
  }

  private static void checkSame(
      SqsQueue queue, Map<QueueAttribute, String> attributes, Addresses addresses) {
    attributes.forEach((attribute, value) -> {
      boolean ignored = !attribute.hasEffect() && !queue.settings().containsKey(attribute.text());
      if (ignored) {
        attribute.checkPromisesNothing(value);
      } else if (!attribute.isSame(value, queue.attribute(attribute, addresses))) {
        throw SqsError.QUEUE_ALREADY_EXISTS.because(
            "A queue already exists with the same name and a different value for attribute "
                + attribute.text());
      }
    });
  }

  private static void checkTargetFound(
      ReplyException refusal, Map<QueueAttribute, String> attributes) {
    Optional<RedrivePolicy> policy =
        RedrivePolicy.parse(attributes.getOrDefault(QueueAttribute.REDRIVE_POLICY, ""));
    if (policy.isPresent() && NativeErrors.is(refusal, RefusalCode.NO_DEAD_QUEUE)) {
      throw policy.get().missingTarget();
    }
  }

  static ObjectNode url(Session session, Parameters parameters) {
    SqsQueue queue = session.queueWithAnyPermission(parameters.required("QueueName"));
    return Json.object().put("QueueUrl", session.addresses().url(queue.name()));
  }

  static ObjectNode attributes(Session session, Parameters parameters) {
    SqsQueue queue = session.queueWithAnyPermission(session.queueName(parameters));
    List<String> names = parameters.texts("AttributeNames");
    for (String name : names) {
      if (!READ_ONLY.contains(name) && QueueAttribute.named(name).isEmpty()) {
        throw QueueAttribute.unknown(name);
      }
    }
    Addresses addresses = session.addresses();
    ObjectNode attributes = Json.object().put(ARN, addresses.arn(queue.name()));
    boolean all = names.contains("All");
    if (all || !Collections.disjoint(names, List.of(WAITING, LEASED, DELAYED))) {
      QueueDirectory.Counts counts =
          session.retry(() -> session.queues().counts(queue.record()), true);
      attributes.put(WAITING, Long.toString(counts.waiting()));
      attributes.put(LEASED, Long.toString(counts.leased()));
      attributes.put(DELAYED, Long.toString(counts.scheduled()));
    }
    attributes.put(CREATED, Long.toString(queue.record().createdAt().getEpochSecond()));
    attributes.put(MODIFIED, Long.toString(queue.record().updatedAt().getEpochSecond()));
    for (QueueAttribute attribute : QueueAttribute.values()) {
      String value = queue.attribute(attribute, addresses);
      if (!value.isEmpty()) {
        attributes.put(attribute.text(), value);
      }
    }
    return Json.putUnlessEmpty(
        Json.object(), "Attributes", all ? attributes : attributes.retain(names));
  }

  static void setAttributes(Session session, Parameters parameters) {
    SqsQueue queue = session.queue(parameters, Permission.QUEUE_UPDATE);
    Map<QueueAttribute, String> attributes =
        QueueAttribute.read(parameters.textsByName("Attributes"), queue.isFifo());
    if (attributes.isEmpty()) {
      throw SqsException.missing("Attributes");
    }
    attributes.forEach((attribute, value) -> {
      // Tools repeat the stored values whenever they run.
      if (!attribute.isSame(value, attribute.in(queue.settings()))) {
        attribute.checkPromisesNothing(value);
      }
    });
    try {
      session.update(queue.name(), stored -> QueueChanges.update(stored, attributes));
    } catch (ReplyException e) {
      checkTargetFound(e, attributes);
      throw e;
    }
  }

  static void purge(Session session, Parameters parameters) {
    SqsQueue queue = session.queue(parameters, Permission.QUEUE_CLEAR);
    session.call(
        Call.QUEUE_CLEAR,
        QueueClearRequest.newBuilder()
            .setQueueName(queue.name())
            .setQueue(true)
            .setScheduled(true)
            .setDestructive(true)
            .build());
    if (queue.isFifo()) {
      // The count is part of each deduplication key, so raising it forgets all keys. That belongs
      // to the purge, and must not need the permission to update the queue.
      session.updateAs(new Caller(session.caller().name()), queue.name(), QueueChanges::countPurge);
    }
  }

  static void delete(Session session, Parameters parameters) {
    SqsQueue queue = session.queue(parameters, Permission.QUEUE_DELETE);
    try {
      session.call(
          Call.QUEUES_DELETE,
          QueuesDeleteRequest.newBuilder().setQueueName(queue.name()).setForce(true).build());
    } catch (ReplyException e) {
      // The queue existed a moment ago, so an attempt with an unknown outcome may have deleted it.
      if (!NativeErrors.is(e, RefusalCode.NO_QUEUE)) {
        throw e;
      }
    }
  }
}
