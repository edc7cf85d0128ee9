package io.querator.client;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.querator.client.message.QueueFlow;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueTenant;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.message.QueuesPutResponse;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// What a `queues.put` request means in terms of a queue's settings. Nodes and fakes use it.
public record QueueDeclaration(QueuesPutRequest request) {

  public static final QueuesPutResponse CREATED = result("created");
  public static final QueuesPutResponse UPDATED = result("updated");
  public static final QueuesPutResponse UNCHANGED = result("unchanged");

  private static final String DEAD_SUFFIX = "-dead";

  private static QueuesPutResponse result(String text) {
    return QueuesPutResponse.newBuilder().setResult(text).build();
  }

  /// The settings of a new queue, in which a failing item is neither lost nor retried forever.
  public QueueInfo newQueue() {
    String name = request.getQueueName();
    QueueInfo.Builder queue = QueueInfo.newBuilder();
    if (request.hasDeadQueue() || !name.endsWith(DEAD_SUFFIX)) {
      queue.setDeadQueue(request.hasDeadQueue() ? request.getDeadQueue() : name + DEAD_SUFFIX);
    }
    return applyTo(
        queue
            .setLeaseTimeout("1m")
            .setExpireTimeout("720h")
            // Without a dead-letter queue, a limit on attempts would delete items.
            .setMaxAttempts(queue.getDeadQueue().isEmpty() ? 0 : 10)
            .setCountRetries(true)
            .setRetryDelay("1s")
            .setRetryFactor(2)
            .setRetryDelayMax("1h")
            .setRequestedPartitions(1)
            .build());
  }

  /// The settings with which a missing dead-letter queue is created. Its items stay for 100 years.
  public static QueueInfo newDeadQueue(String name, String namespace) {
    QueuesPutRequest dead =
        QueuesPutRequest.newBuilder()
            .setQueueName(name)
            .setNamespace(namespace)
            .setDeadQueue("")
            .setExpireTimeout("876000h")
            .build();
    return new QueueDeclaration(dead).newQueue().toBuilder().clearDeadQueue().build();
  }

  /// The update that the call makes to an existing queue. It removes the limit on attempts together
  /// with the dead-letter queue.
  public QueueInfo changes() {
    QueueInfo.Builder changes = applyTo(QueueInfo.getDefaultInstance()).toBuilder();
    if (request.hasDeadQueue() && request.getDeadQueue().isEmpty() && !request.hasMaxAttempts()) {
      changes.setMaxAttempts(0);
    }
    return changes.build();
  }

  /// Returns `given` with the tenants' pauses of `stored`, except where it says `paused` itself. A
  /// paused tenant that it does not list gets the limits of the unlisted tenants.
  public static QueueFlow withPauses(QueueFlow given, QueueFlow stored) {
    Set<String> paused = new LinkedHashSet<>();
    stored.getTenantsList().stream()
        .filter(QueueTenant::getPaused)
        .forEach(tenant -> paused.add(tenant.getName()));
    List<QueueTenant> tenants = new ArrayList<>();
    QueueTenant unlisted = QueueTenant.getDefaultInstance();
    for (QueueTenant tenant : given.getTenantsList()) {
      boolean wasPaused = paused.remove(tenant.getName());
      boolean isPaused = tenant.hasPaused() ? tenant.getPaused() : wasPaused;
      tenants.add(
          (isPaused ? tenant.toBuilder().setPaused(true) : tenant.toBuilder().clearPaused())
              .build());
      if (tenant.getName().isEmpty()) {
        unlisted = tenant;
      }
    }
    for (String name : paused) {
      tenants.add(unlisted.toBuilder().setName(name).setPaused(true).build());
    }
    return given.toBuilder().clearTenants().addAllTenants(tenants).build();
  }

  /// Returns `before` with the fields that the request has.
  public QueueInfo applyTo(QueueInfo before) {
    QueueInfo.Builder after = before.toBuilder();
    request
        .getAllFields()
        .forEach((field, value) -> {
          FieldDescriptor setting = QueueInfo.getDescriptor().findFieldByName(field.getName());
          if (setting != null) {
            after.setField(setting, value);
          }
        });
    return after.build();
  }
}
