package io.querator.access;

import static io.querator.access.RequestChecks.checkGiven;
import static io.querator.access.RequestChecks.checkLength;
import static io.querator.access.RequestChecks.checkNameLength;
import static io.querator.access.RequestChecks.checkNoNul;

import io.querator.access.AccessRecord.User;
import io.querator.client.Limits;
import io.querator.client.Permission;
import io.querator.client.message.Reply;
import io.querator.client.message.UserCreateRequest;
import io.querator.client.message.UserCreateResponse;
import io.querator.client.message.UsersDeleteRequest;
import java.util.ArrayList;
import java.util.List;

/// The calls that change users.
final class UserCalls {
  private static final int ADDRESS_BYTES_MAX = 256;

  private UserCalls() {}

  static Decision<UserCreateResponse> create(UserCreateRequest request, Asking asking) {
    String name = request.getUsername();
    checkNameLength("username", name);
    checkGiven("username", name);
    checkLength("email", request.getEmail(), ADDRESS_BYTES_MAX);
    checkLength("external_id", request.getExternalId(), ADDRESS_BYTES_MAX);
    checkNoNul("username", name);
    checkNoNul("email", request.getEmail());
    checkNoNul("external_id", request.getExternalId());
    asking.check(Permission.USER_CREATE, Limits.SYSTEM_NAMESPACE);
    boolean taken =
        name.equals(User.ANONYMOUS.username())
            || asking.book().users().values().stream()
                .anyMatch(user -> user.username().equals(name));
    if (taken) {
      throw AccessRefusal.invalid("username is already taken; '" + name + "' is already taken");
    }
    asking.checkRoom("user");
    User user =
        new User(asking.newId(), name, request.getEmail(), request.getExternalId(), asking.now());
    return Decision.of(user, UserCreateResponse.newBuilder().setId(user.id()).build());
  }

  /// Deletes a user. The user's keys are deleted first, so that a partial write cannot leave keys
  /// without their user.
  static Decision<Reply> delete(UsersDeleteRequest request, Asking asking) {
    String id = request.getId();
    asking.check(Permission.USER_DELETE, Limits.SYSTEM_NAMESPACE);
    AccessBook book = asking.book();
    User user = book.user(id);
    if (user == null) {
      throw AccessRefusal.missing("user", id);
    }
    List<Edit> edits = new ArrayList<>();
    book.keys().values().stream()
        .filter(key -> key.userId().equals(id))
        .forEach(key -> edits.add(Edit.remove(key)));
    book.bindingsOf(id).forEach(binding -> edits.add(Edit.remove(binding)));
    if (!user.equals(User.ANONYMOUS)) {
      edits.add(Edit.remove(user));
    }
    return LastAdminKey.protect(Decision.done(edits), request.getForce(), asking);
  }
}
