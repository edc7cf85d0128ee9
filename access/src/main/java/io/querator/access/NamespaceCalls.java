package io.querator.access;

import static io.querator.access.RequestChecks.checkNoNul;
import static io.querator.access.RequestChecks.checkTag;
import static io.querator.access.RequestChecks.invalid;

import io.querator.access.AccessRecord.Namespace;
import io.querator.access.AccessRecord.Quota;
import io.querator.client.Limits;
import io.querator.client.Permission;
import io.querator.client.message.NamespaceInfo;
import io.querator.client.message.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// The calls that change namespaces.
final class NamespaceCalls {
  private NamespaceCalls() {}

  static Decision<Reply> create(NamespaceInfo request, Asking asking) {
    check(request);
    asking.check(Permission.NAMESPACE_CREATE, Limits.SYSTEM_NAMESPACE);
    String name = request.getName();
    checkNotReserved(name);
    if (asking.book().namespace(name) != null) {
      throw AccessRefusal.invalid("namespace already exists; '" + name + "' already exists");
    }
    asking.checkRoom("namespace");
    return Decision.done(
        Edit.put(
            new Namespace(
                name,
                request.getDescription(),
                request.getApiKeyTag(),
                quota(request),
                asking.now())));
  }

  static Decision<Reply> update(NamespaceInfo request, Asking asking) {
    check(request);
    asking.check(Permission.NAMESPACE_UPDATE, Limits.SYSTEM_NAMESPACE);
    checkNotReserved(request.getName());
    Namespace before = existing(request.getName(), asking);
    return Decision.done(
        Edit.put(
            new Namespace(
                before.id(),
                request.getDescription(),
                request.getApiKeyTag(),
                request.hasQuota() ? quota(request) : before.quota(),
                before.createdAt())));
  }

  /// Deletes a namespace. Its keys are deleted first, because they would otherwise work in a later
  /// namespace of the same name.
  ///
  /// @param hasQueues tests whether a namespace contains queues
  static Decision<Reply> delete(String name, Predicate<String> hasQueues, Asking asking) {
    RequestChecks.namespace(name);
    asking.check(Permission.NAMESPACE_DELETE, Limits.SYSTEM_NAMESPACE);
    checkNotReserved(name);
    AccessBook book = asking.book();
    if (book.bindings().values().stream().anyMatch(one -> one.namespace().equals(name))) {
      throw holds(name, "role bindings");
    }
    if (book.roles().values().stream().anyMatch(one -> one.namespace().equals(name))) {
      throw holds(name, "roles");
    }
    if (hasQueues.test(name)) {
      throw holds(name, "queues");
    }
    List<Edit> edits = new ArrayList<>();
    Namespace namespace = existing(name, asking);
    book.keys().values().stream()
        .filter(key -> key.scope().equals(name))
        .forEach(key -> edits.add(Edit.remove(key)));
    edits.add(Edit.remove(namespace));
    return Decision.done(edits);
  }

  /// Brings back what a deletion has removed, unless the name was used again meanwhile.
  static Decision<Reply> restore(List<Edit> removed, Asking asking) {
    boolean taken =
        removed.stream()
            .map(Edit::record)
            .anyMatch(record ->
                record instanceof Namespace namespace
                    && asking.book().namespace(namespace.id()) != null);
    return Decision.done(
        taken ? List.of() : removed.stream().map(edit -> Edit.put(edit.record())).toList());
  }

  static AccessRefusal mayHoldDamagedQueue(String name) {
    return AccessRefusal.invalid(
        "namespace may have queues; a queue with a damaged definition may belong to '%s', run `querator doctor` and correct it first"
            .formatted(name));
  }

  static AccessRefusal holds(String name, String what) {
    return AccessRefusal.invalid(
        "namespace has %2$s; '%1$s' has %2$s, delete %2$s first".formatted(name, what));
  }

  private static void check(NamespaceInfo request) {
    RequestChecks.namespace(request.getName());
    checkTag("api_key_tag", request.getApiKeyTag());
    var quota = request.getQuota();
    if (IntStream.of(
            quota.getQueues(), quota.getItems(), quota.getCallsPerSecond(), quota.getWaiting())
        .anyMatch(limit -> limit < 0)) {
      throw invalid("quota", "cannot be negative");
    }
    checkNoNul("description", request.getDescription());
  }

  private static void checkNotReserved(String name) {
    if (name.startsWith("_")) {
      throw AccessRefusal.invalid(
          "namespace name is reserved; '" + name + "' names starting with '_' are reserved");
    }
  }

  private static Namespace existing(String name, Asking asking) {
    Namespace namespace = asking.book().namespace(name);
    if (namespace == null) {
      throw AccessRefusal.missing("namespace", name);
    }
    return namespace;
  }

  private static Quota quota(NamespaceInfo request) {
    var quota = request.getQuota();
    return new Quota(
        quota.getQueues(), quota.getItems(), quota.getCallsPerSecond(), quota.getWaiting());
  }
}
