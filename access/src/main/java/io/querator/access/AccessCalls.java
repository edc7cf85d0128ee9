package io.querator.access;

import com.google.protobuf.Message;
import io.querator.access.Asking.Who;
import io.querator.client.Call;
import io.querator.client.message.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/// Connects each API call for access control to its implementation. Thread-safe.
public final class AccessCalls {
  private final AccessData data;
  private final NamespaceUse use;

  /// Finds out whether a namespace contains queues, which are not part of the access data.
  public interface NamespaceUse {
    /// Checks the queues that this node knows about.
    boolean hasQueues(String namespace);

    /// Checks the queues in the database. Blocks.
    boolean hasQueuesNow(String namespace);

    /// Whether a queue's definition is damaged, so that its namespace is unknown.
    default boolean hasDamagedQueues() {
      return false;
    }
  }

  /// Registers the handler of each call.
  public interface Binder {
    /// A call that only reads memory.
    <Q extends Message, A extends Message> void onRead(Call<Q, A> call, BiFunction<Q, Who, A> work);

    /// A call that writes to the first storage.
    <Q extends Message, A extends Message> void onChange(
        Call<Q, A> call, BiFunction<Q, Who, A> work);
  }

  public AccessCalls(AccessData data, NamespaceUse use) {
    this.data = data;
    this.use = use;
  }

  /// Registers all access calls except `access.me`.
  public void bind(Binder binder) {
    binder.onChange(Call.NAMESPACES_CREATE, changes(NamespaceCalls::create));
    binder.onChange(Call.NAMESPACES_UPDATE, changes(NamespaceCalls::update));
    binder.onChange(
        Call.NAMESPACES_DELETE, (request, who) -> deleteNamespace(request.getName(), who));
    binder.onRead(Call.NAMESPACES_LIST, reads(AccessLists::namespaces));
    binder.onChange(Call.USERS_CREATE, changes(UserCalls::create));
    binder.onChange(Call.USERS_DELETE, changes(UserCalls::delete));
    binder.onRead(Call.USERS_LIST, reads(AccessLists::users));
    binder.onChange(Call.APIKEYS_CREATE, changes(KeyCalls::create));
    binder.onChange(Call.APIKEYS_DELETE, changes(KeyCalls::delete));
    binder.onRead(
        Call.APIKEYS_LIST,
        reads((request, asking) -> AccessLists.keys(request, data.uses()::all, asking)));
    binder.onChange(Call.ROLES_CREATE, changes(RoleCalls::create));
    binder.onChange(Call.ROLES_UPDATE, changes(RoleCalls::update));
    binder.onChange(Call.ROLES_DELETE, changes(RoleCalls::delete));
    binder.onRead(Call.ROLES_LIST, reads(AccessLists::roles));
    binder.onChange(Call.ROLEBINDINGS_CREATE, changes(BindingCalls::create));
    binder.onChange(Call.ROLEBINDINGS_DELETE, changes(BindingCalls::delete));
    binder.onRead(Call.ROLEBINDINGS_LIST, reads(AccessLists::bindings));
    binder.onRead(
        Call.ACCESS_OVERVIEW,
        reads((request, asking) -> AccessOverview.of(request, data.uses()::all, asking)));
  }

  private <Q, A> BiFunction<Q, Who, A> changes(BiFunction<Q, Asking, Decision<A>> decision) {
    return (request, who) -> data.change(who, asking -> decision.apply(request, asking));
  }

  private <Q, A> BiFunction<Q, Who, A> reads(BiFunction<Q, Asking, A> list) {
    return (request, who) -> data.read(who, asking -> list.apply(request, asking));
  }

  /// Queues and namespaces are stored separately, so deleting a namespace can race with creating a
  /// queue in it. Both operations therefore write first, then check for the other, and undo their
  /// own write if they find a conflict.
  private Reply deleteNamespace(String name, Who who) {
    List<Edit> made = new ArrayList<>();
    Function<Asking, Decision<Reply>> deletion =
        asking -> {
          Decision<Reply> decision = NamespaceCalls.delete(name, use::hasQueues, asking);
          if (use.hasDamagedQueues()) {
            throw NamespaceCalls.mayHoldDamagedQueue(name);
          }
          made.clear();
          made.addAll(decision.edits());
          return decision;
        };
    Reply reply = data.change(who, deletion);
    boolean hasQueues = use.hasQueuesNow(name);
    if (hasQueues || use.hasDamagedQueues()) {
      data.change(Who.NODE, asking -> NamespaceCalls.restore(made, asking));
      throw hasQueues
          ? NamespaceCalls.holds(name, "queues")
          : NamespaceCalls.mayHoldDamagedQueue(name);
    }
    return reply;
  }
}
