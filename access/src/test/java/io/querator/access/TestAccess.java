package io.querator.access;

import com.google.protobuf.Message;
import io.querator.access.AccessCalls.Binder;
import io.querator.access.AccessCalls.NamespaceUse;
import io.querator.access.AccessRecord.ApiKey;
import io.querator.access.Asking.Who;
import io.querator.client.Call;
import io.querator.client.Permission;
import io.querator.client.message.APIKeyCreateRequest;
import io.querator.client.message.NamespaceInfo;
import io.querator.client.message.RoleBindingCreateRequest;
import io.querator.client.message.RoleCreateRequest;
import io.querator.client.message.UserCreateRequest;
import io.querator.storage.AccessLog;
import io.querator.storage.memory.MemoryAccessLog;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The access data of one node, and its calls.
final class TestAccess implements AutoCloseable {
  static final Who ADMIN = new Who(Rights.UNLIMITED, "admin", true);

  final AccessData data;

  /// Namespaces that have queues.
  final Set<String> used = new HashSet<>();

  /// Namespaces in which a queue is being made, so that only the storage has it.
  final Set<String> usedNow = new HashSet<>();

  volatile boolean hasDamagedQueues;

  private final Map<String, BiFunction<?, Who, ?>> calls = new HashMap<>();

  TestAccess() {
    this(new MemoryAccessLog(), List::of);
  }

  TestAccess(AccessLog log, Supplier<List<OtherNode>> others) {
    data = new AccessData(log, others, InstantSource.system());
    data.start().orTimeout(10, TimeUnit.SECONDS).join();
    NamespaceUse use =
        new NamespaceUse() {
          @Override
          public boolean hasQueues(String namespace) {
            return used.contains(namespace);
          }

          @Override
          public boolean hasQueuesNow(String namespace) {
            return usedNow.contains(namespace);
          }

          @Override
          public boolean hasDamagedQueues() {
            return hasDamagedQueues;
          }
        };
    new AccessCalls(data, use)
        .bind(
            new Binder() {
              @Override
              public <Q extends Message, A extends Message> void onRead(
                  Call<Q, A> call, BiFunction<Q, Who, A> work) {
                calls.put(call.path(), work);
              }

              @Override
              public <Q extends Message, A extends Message> void onChange(
                  Call<Q, A> call, BiFunction<Q, Who, A> work) {
                calls.put(call.path(), work);
              }
            });
  }

  Set<String> paths() {
    return calls.keySet();
  }

  @SuppressWarnings("unchecked") // as it was bound
  <Q extends Message, A extends Message> A call(Call<Q, A> call, Q request, Who who) {
    BiFunction<Q, Who, A> work = (BiFunction<Q, Who, A>) calls.get(call.path());
    if (work == null) {
      throw new AssertionError("nothing answers " + call.path());
    }
    return work.apply(request, who);
  }

  <Q extends Message, A extends Message> A call(Call<Q, A> call, Q request) {
    return call(call, request, ADMIN);
  }

  /// With the rights of an API key, in a node that has found it.
  Who with(String key) {
    ApiKey found = data.book().keyByHash(KeyText.hash(key));
    if (found == null) {
      throw new AssertionError("no such key");
    }
    return new Who(Rights.of(data.book(), found, false), "caller", true);
  }

  void namespace(String name) {
    call(Call.NAMESPACES_CREATE, NamespaceInfo.newBuilder().setName(name).build());
  }

  String user(String name) {
    return call(Call.USERS_CREATE, UserCreateRequest.newBuilder().setUsername(name).build())
        .getId();
  }

  /// Gives a user these permissions in a namespace, by a role of their own.
  void give(String user, String namespace, Permission... permissions) {
    List<String> texts = Stream.of(permissions).map(Permission::text).toList();
    String role = "role-" + texts.hashCode();
    if (data.book().role(namespace, role) == null) {
      call(
          Call.ROLES_CREATE,
          RoleCreateRequest.newBuilder()
              .setNamespace(namespace)
              .setName(role)
              .addAllPermissions(texts)
              .build());
    }
    bind(user, namespace, role);
  }

  void bind(String user, String namespace, String role) {
    call(Call.ROLEBINDINGS_CREATE, binding(user, namespace, role));
  }

  static RoleBindingCreateRequest binding(String user, String namespace, String role) {
    return RoleBindingCreateRequest.newBuilder()
        .setNamespace(namespace)
        .setRoleName(role)
        .setUserId(user)
        .build();
  }

  /// Makes a key, and gives what one may do with it.
  Who key(APIKeyCreateRequest.Builder request) {
    return with(call(Call.APIKEYS_CREATE, request.build()).getKey());
  }

  @Override
  public void close() {
    data.close();
  }
}
