package io.querator.connectors.sqs;

import com.google.protobuf.Message;
import io.querator.api.CallAccess;
import io.querator.api.Caller;
import io.querator.api.ReplyException;
import io.querator.api.queue.QueueDirectory;
import io.querator.client.Call;
import io.querator.client.Permission;
import io.querator.client.ReplyCode;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueRedriveRequest;
import io.querator.storage.catalog.QueueRecord;
import io.querator.storage.state.SqsNames;
import java.time.Duration;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;

/// Gives the action of one authenticated request access to the node: it looks up queues and makes
/// native calls with the caller's rights. Calls are repeated during a failover, see
/// [FailoverRetry]. Only the request's thread uses a session.
final class Session {
  /// The `request_timeout` of the native calls that do not wait for items.
  static final String CALL_TIMEOUT = "10s";

  private final SqsAdapter.Backend backend;
  private final SqsRequest request;
  private final Caller caller;

  Session(SqsAdapter.Backend backend, SqsRequest request, Caller caller) {
    this.backend = backend;
    this.request = request;
    this.caller = caller;
  }

  SqsRequest request() {
    return request;
  }

  Caller caller() {
    return caller;
  }

  QueueDirectory queues() {
    return backend.queues();
  }

  Addresses addresses() {
    return new Addresses(backend.settings(), request);
  }

  /// The client id of leases. A connection carries one request at a time, so it is unique among the
  /// waiting calls.
  String clientId() {
    return SqsNames.clientId(backend.settings().node(), request.connection());
  }

  /// Runs `action` if the client closes the connection, or at once if it already has.
  void onDisconnect(Runnable action) {
    request.context(caller).disconnect().onDisconnect(action);
  }

  /// @throws SqsException if the request was sent to the path of a queue. Any other path may be
  ///   that of the client's endpoint
  void checkNotQueuePath(String action) {
    if (Addresses.isQueuePath(request.path())) {
      throw Actions.invalid(action);
    }
  }

  /// Returns the name of the queue in the parameter `QueueUrl`, or else in the path.
  String queueName(Parameters parameters) {
    String url = parameters.text("QueueUrl");
    if (url != null && !url.isEmpty()) {
      return Addresses.nameInUrl(url);
    }
    if (request.path().equals("/")) {
      throw SqsException.missing("QueueUrl");
    }
    return Addresses.nameInUrl(request.path());
  }

  /// Returns the queue that the request is about, if the caller has the permission for it.
  SqsQueue queue(Parameters parameters, Permission permission) {
    return queue(queueName(parameters), permission);
  }

  SqsQueue queue(String name, Permission permission) {
    SqsQueue.checkVisible(name);
    return new SqsQueue(lookUp(permission, access -> queues().find(name, access)));
  }

  /// Returns a queue for which the caller has any permission.
  SqsQueue queueWithAnyPermission(String name) {
    SqsQueue.checkVisible(name);
    return new SqsQueue(
        lookUp(Permission.QUEUE_STATS, access -> queues().findWithAnyPermission(name, access)));
  }

  /// Reads from the [QueueDirectory], and reports a refusal to the audit log.
  <T> T lookUp(Permission permission, Function<CallAccess, T> reader) {
    CallAccess access = CallAccess.of(caller, permission);
    try {
      return retry(() -> reader.apply(access), true);
    } catch (ReplyException e) {
      if (e.code() == ReplyCode.FORBIDDEN) {
        request.refused(caller, access, e);
      }
      throw e;
    }
  }

  /// Makes a call that may be repeated after an unknown outcome.
  <Q extends Message, A extends Message> A call(Call<Q, A> call, Q message) {
    return retry(() -> attempt(call, message), true);
  }

  /// Makes a call once.
  <Q extends Message, A extends Message> A attempt(Call<Q, A> call, Q message) {
    return backend.api().call(call, message, request.context(caller));
  }

  /// Starts a redrive, unless the queue's latest redrive already has this id.
  void redrive(QueueRedriveRequest message, UUID id) {
    retry(
        () ->
            backend
                .api()
                .call(Call.QUEUE_REDRIVE, message, request.context(caller).withRedriveId(id)),
        true);
  }

  /// Changes a queue atomically.
  ///
  /// @param change receives the stored version of the queue, and may run more than once
  void update(String name, Function<SqsQueue, QueueInfo.Builder> change) {
    updateAs(caller, name, change);
  }

  /// Like [#update], with the rights of another caller.
  void updateAs(Caller updater, String name, Function<SqsQueue, QueueInfo.Builder> change) {
    QueueInfo named = QueueInfo.newBuilder().setQueueName(name).build();
    Function<QueueRecord, QueueInfo> edit =
        stored -> {
          QueueInfo.Builder info = change.apply(new SqsQueue(stored));
          // A change that keeps the dead-letter queue succeeds even if that queue was deleted.
          boolean keeps = info.getDeadQueue().equals(stored.definition().deadQueue());
          return (keeps ? info.clearDeadQueue() : info).build();
        };
    retry(
        () ->
            backend
                .api()
                .call(Call.QUEUES_UPDATE, named, request.context(updater).withQueueEdit(edit)),
        true);
  }

  /// Repeats `attempt` while it fails because of a failover.
  ///
  /// @param idempotent whether to also repeat an attempt that may have taken effect
  <T> T retry(Supplier<T> attempt, boolean idempotent) {
    return FailoverRetry.REAL_TIME.run(attempt, idempotent, Duration.ZERO);
  }
}
