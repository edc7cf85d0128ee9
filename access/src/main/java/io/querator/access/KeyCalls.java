package io.querator.access;

import static io.querator.access.RequestChecks.checkNameLength;
import static io.querator.access.RequestChecks.checkNoNul;
import static io.querator.access.RequestChecks.checkTag;
import static io.querator.access.RequestChecks.invalid;

import io.querator.access.AccessRecord.ApiKey;
import io.querator.access.AccessRecord.FirstStart;
import io.querator.access.AccessRecord.Namespace;
import io.querator.client.AwsAccessKeyId;
import io.querator.client.GoDuration;
import io.querator.client.InvalidDurationException;
import io.querator.client.Limits;
import io.querator.client.Permission;
import io.querator.client.Text;
import io.querator.client.message.APIKeyCreateRequest;
import io.querator.client.message.APIKeyCreateResponse;
import io.querator.client.message.APIKeysDeleteRequest;
import io.querator.client.message.Reply;
import io.querator.storage.catalog.NamePattern;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The calls that change API keys.
final class KeyCalls {
  /// An earlier time in a request means that the field is not set.
  private static final Instant YEAR_2 = Instant.parse("0002-01-01T00:00:00Z");

  private static final int QUEUES_MAX = 100;

  private KeyCalls() {}

  static Decision<APIKeyCreateResponse> create(APIKeyCreateRequest request, Asking asking) {
    String user = request.getUserId();
    if (user.isEmpty() && request.getPermissionsCount() == 0) {
      throw invalid("user_id", "cannot be empty");
    }
    checkNameLength("name", request.getName());
    checkTag("key_tag", request.getKeyTag());
    checkNoNul("name", request.getName());
    checkNoNul("namespace_scope", request.getNamespaceScope());
    List<NamePattern> queues = queues(request.getQueuesList());
    PermissionSet permissions = RequestChecks.permissions(request.getPermissionsList(), true);
    Instant expiresAt = expiresAt(request, asking.now());
    asking.check(Permission.APIKEY_CREATE, Limits.SYSTEM_NAMESPACE);
    if (!user.isEmpty() && asking.book().user(user) == null) {
      throw AccessRefusal.missing("user", user);
    }
    String text = KeyText.create(tag(request, asking), asking.random());
    ApiKey key =
        new ApiKey(
            asking.newId(),
            user,
            request.getNamespaceScope(),
            request.getName(),
            KeyText.prefix(text),
            KeyText.hash(text),
            expiresAt,
            asking.now(),
            queues,
            permissions);
    asking.checkGives(asking.rights().mayGive(key), Permission.APIKEY_CREATE);
    asking.checkRoom("api key");
    return Decision.of(
        key,
        APIKeyCreateResponse.newBuilder()
            .setId(key.id())
            .setKey(text)
            .setPrefix(key.prefix())
            .setAwsAccessKeyId(AwsAccessKeyId.of(text).text())
            .build());
  }

  /// Records the first start with authentication, and creates a key that has all permissions.
  ///
  /// @param text the key's secret, or null to create no key
  /// @return the existing record, without edits, if this is not the first start
  static Decision<FirstStart> first(String node, @Nullable String text, Asking asking) {
    FirstStart before = asking.book().firstStart();
    if (before != null) {
      return new Decision<>(List.of(), before);
    }
    List<Edit> edits = new ArrayList<>();
    if (text != null) {
      edits.add(
          Edit.put(
              new ApiKey(
                  asking.newId(),
                  "",
                  "",
                  "first key",
                  KeyText.prefix(text),
                  KeyText.hash(text),
                  null,
                  asking.now(),
                  List.of(),
                  PermissionSet.ALL)));
    }
    FirstStart start = new FirstStart(FirstStart.ID, node, asking.now());
    edits.add(Edit.put(start));
    return new Decision<>(edits, start);
  }

  private static List<NamePattern> queues(List<String> texts) {
    if (texts.size() > QUEUES_MAX) {
      throw invalid("queues", "cannot be more than " + QUEUES_MAX);
    }
    for (String text : texts) {
      boolean possible =
          !text.isEmpty()
              && Text.utf8Bytes(text) <= Limits.QUEUE_NAME_BYTES_MAX
              && !Text.containsWhiteSpace(text)
              && !Text.containsNul(text)
              && text.indexOf('~') < 0;
      if (!possible) {
        throw invalid("queues", "'" + text + "' matches no queue name");
      }
    }
    return texts.stream().distinct().map(NamePattern::new).toList();
  }

  private static @Nullable Instant expiresAt(APIKeyCreateRequest request, Instant now) {
    Instant at =
        request.hasExpiresAt()
            ? AccessMessages.instant("expires_at", request.getExpiresAt())
            : null;
    boolean hasTime = at != null && !at.isBefore(YEAR_2);
    if (request.getExpiresIn().isEmpty()) {
      return hasTime ? at : null;
    }
    Duration in;
    try {
      in = GoDuration.parse(request.getExpiresIn());
    } catch (InvalidDurationException e) {
      throw invalid("expires_in", e.getMessage() + " - expected format: 24h or 720h");
    }
    if (!in.isPositive()) {
      throw invalid("expires_in", "must be greater than zero");
    }
    if (hasTime) {
      throw invalid("expires_in", "expires_at is given, too");
    }
    return now.plus(in);
  }

  private static String tag(APIKeyCreateRequest request, Asking asking) {
    if (!request.getKeyTag().isEmpty()) {
      return request.getKeyTag();
    }
    Namespace scope = asking.book().namespace(request.getNamespaceScope());
    return scope == null || scope.keyTag().isEmpty() ? KeyText.DEFAULT_TAG : scope.keyTag();
  }

  static Decision<Reply> delete(APIKeysDeleteRequest request, Asking asking) {
    asking.check(Permission.APIKEY_DELETE, Limits.SYSTEM_NAMESPACE);
    ApiKey key = asking.book().keys().get(request.getId());
    if (key == null) {
      throw AccessRefusal.unknownKey();
    }
    return LastAdminKey.protect(Decision.done(Edit.remove(key)), request.getForce(), asking);
  }
}
