package io.querator.api;

import static java.util.Objects.requireNonNull;

import io.querator.access.AccessRefusal;
import io.querator.access.Rights;
import io.querator.client.Call;
import io.querator.client.Limits;
import io.querator.client.Permission;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Checks the caller's permissions for one request. Only the request's thread uses it.
///
/// Handlers look queues up through [QueueLookup], which calls these checks. As a safeguard, [Api]
/// calls [#verify] after the handler, so a call whose handler forgot to check cannot return
/// success. If authentication is off, no check fails, but the first missing permission is recorded
/// in [#missing].
public final class CallAccess {
  private final Caller caller;

  /// The permission that the call requires, or null if it requires none.
  private final @Nullable Permission permission;

  private String namespace = "";
  private String name = "";
  private boolean checked;
  private boolean dryRun;
  private @Nullable Permission missing;

  private CallAccess(Caller caller, @Nullable Permission permission) {
    this.caller = requireNonNull(caller, "caller");
    this.permission = permission;
  }

  public static CallAccess of(Caller caller, Call<?, ?> call) {
    return new CallAccess(caller, call.permission());
  }

  public static CallAccess of(Caller caller, Permission permission) {
    return new CallAccess(caller, permission);
  }

  /// Checks the call's permission for a queue.
  ///
  /// @throws ReplyException with status 403 if the caller lacks it
  public void check(String namespace, String queue) {
    about(namespace, queue);
    check(permission(), namespace, queue);
  }

  /// Like [#check(String, String)], for the namespace that a request has chosen for a queue. The
  /// error names that namespace, which the caller may have chosen only by leaving it out.
  public void checkChosen(String namespace, String queue) {
    try {
      check(namespace, queue);
    } catch (ReplyException e) {
      Map<String, String> details = new LinkedHashMap<>(e.details());
      details.put("namespace", namespace);
      throw new ReplyException(e.code(), e.text(), details);
    }
  }

  /// Checks an additional permission for a queue.
  ///
  /// @throws ReplyException with status 403 if the caller lacks it
  public void check(Permission needed, String namespace, String queue) {
    require(needed, rights -> rights.may(needed, namespace, queue));
  }

  /// Checks the call's permission for a whole namespace.
  ///
  /// @throws ReplyException with status 403 if the caller lacks it
  public void check(String namespace) {
    about(namespace, "");
    require(permission(), rights -> rights.may(permission(), namespace));
  }

  /// Checks the call's permission for the whole cluster.
  ///
  /// @throws ReplyException with status 403 if the caller lacks it
  public void checkSystem() {
    check(Limits.SYSTEM_NAMESPACE);
  }

  /// Checks that the caller could use a queue with this name in some namespace. This runs before
  /// the queue is looked up, so that an unauthorized caller does not learn whether it exists.
  ///
  /// @throws ReplyException with status 403 if the caller could not
  public void checkName(String queue) {
    about("", queue);
    checkName(permission(), queue);
  }

  /// Like [#checkName(String)], for an additional queue that the request names.
  ///
  /// @throws ReplyException with status 403 if the caller lacks the permission
  public void checkName(Permission needed, String queue) {
    require(needed, rights -> rights.maySomewhere(needed, queue));
  }

  /// Returns whether the caller has the call's permission for a queue. Listings filter by this.
  public boolean may(String namespace, String queue) {
    checked = true;
    return !caller.enforced() || caller.rights().may(permission(), namespace, queue);
  }

  /// Returns whether a call that needs this permission for a queue would be allowed.
  public boolean may(Permission wanted, String namespace, String queue) {
    return !caller.enforced() || has(wanted, namespace, queue);
  }

  /// Returns whether the caller has a permission for a queue, even if authentication is off.
  public boolean has(Permission wanted, String namespace, String queue) {
    return caller.rights().may(wanted, namespace, queue);
  }

  /// Returns whether a message may mention a queue that the caller did not name. If another node
  /// has forwarded the request, the client's rights are unknown on this node.
  public boolean mayLearnOf(String namespace, String queue) {
    return caller.forwarded() == null
        && (!caller.enforced()
            || caller.rights().may(Permission.QUEUE_LIST, namespace, queue)
            || caller.rights().may(Permission.QUEUE_STATS, namespace, queue));
  }

  /// Whether this node must check the caller's permissions and quotas. If it need not, the node
  /// that received the call has checked them.
  public boolean isCheckedHere() {
    return caller.forwarded() == null;
  }

  /// Whether the call adds or leases items.
  boolean isForWork() {
    return permission == Permission.QUEUE_PRODUCE || permission == Permission.QUEUE_LEASE;
  }

  /// Returns whether the queue patterns of the caller's API key match this name.
  public boolean isFor(String queue) {
    return !caller.enforced() || caller.rights().isFor(queue);
  }

  /// Returns whether a call that is waiting for items is still authorized.
  public boolean mayStillLease(String namespace, String queue, Instant now) {
    return !caller.enforced()
        || caller.rights().invalidity(now) == null
            && caller.rights().may(permission(), namespace, queue)
            && caller.rights().may(Permission.QUEUE_LEASE, namespace, queue);
  }

  /// Checks the caller's API key and permissions again, because they may have changed while the
  /// call was waiting for items.
  ///
  /// @throws ReplyException with status 401 or 403 if the caller is no longer authorized
  public void recheckLease(String namespace, String queue, Instant now) {
    recheck(namespace, queue, now);
    check(Permission.QUEUE_LEASE, namespace, queue);
  }

  /// Like [#recheckLease], for a waiting call that needs only its own permission.
  public void recheck(String namespace, String queue, Instant now) {
    AccessRefusal invalidity = caller.enforced() ? caller.rights().invalidity(now) : null;
    if (invalidity != null) {
      throw new ReplyException(invalidity);
    }
    check(namespace, queue);
  }

  /// Records the namespace and name of the object that the call concerns, for the audit log.
  public void about(String where, String what) {
    namespace = where;
    name = what;
  }

  /// Records that the call only reports what it would change.
  public void markDryRun() {
    dryRun = true;
  }

  public boolean isDryRun() {
    return dryRun;
  }

  /// Returns the namespace that the call concerns, or an empty string.
  public String namespace() {
    return namespace;
  }

  /// Returns the name of the queue or other object that the call concerns, or an empty string.
  public String name() {
    return name;
  }

  /// Declares that the handler checks the permissions itself, and returns the caller for that
  /// purpose.
  public Caller checkedElsewhere() {
    checked = true;
    return caller;
  }

  /// Returns a permission that the caller lacked in a call that was only allowed because
  /// authentication is off, or null if there is none.
  public @Nullable Permission missing() {
    return missing;
  }

  /// @throws IllegalStateException if the handler has not checked the call's permission
  public void verify() {
    if (!checked && permission != null && caller.forwarded() == null) {
      throw new IllegalStateException("nobody has asked for " + permission.text());
    }
  }

  private Permission permission() {
    if (permission == null) {
      throw new IllegalStateException("a call that needs no permission");
    }
    return permission;
  }

  private void require(Permission needed, Predicate<Rights> allowed) {
    checked = true;
    // `missing` is only set if authentication is off, and recording the first one is enough.
    if (missing != null || allowed.test(caller.rights())) {
      return;
    }
    if (caller.enforced()) {
      throw new ReplyException(AccessRefusal.denied(needed, caller.name()));
    }
    missing = needed;
  }
}
