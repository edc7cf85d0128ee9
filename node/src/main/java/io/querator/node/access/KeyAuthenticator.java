package io.querator.node.access;

import static java.util.Objects.requireNonNull;

import io.querator.access.AccessData;
import io.querator.access.AccessRecord.ApiKey;
import io.querator.access.AccessRecord.User;
import io.querator.access.AccessRefusal;
import io.querator.access.KeyText;
import io.querator.access.Rights;
import io.querator.api.Caller;
import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.client.AwsAccessKeyId;
import io.querator.client.RefusalCode;
import io.querator.client.ReplyCode;
import io.querator.connectors.sqs.signature.SigningKeys;
import io.querator.node.http.Authenticator;
import io.querator.node.http.RequestHeaders;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Identifies the caller by the API key in the `Authorization` header.
///
/// If keys are not required, an invalid header never causes a call to be refused.
///
/// It also supplies the keys with which the signatures of SQS requests are verified.
public final class KeyAuthenticator implements Authenticator, SigningKeys {
  private static final String ANONYMOUS = User.ANONYMOUS.username();
  private static final Pattern BEARER = Pattern.compile("(?i:bearer)(?:\\s+|$)");

  /// The timeout for looking up an unknown key in the storage.
  private static final Duration CATCH_UP = Duration.ofSeconds(2);

  private final Supplier<@Nullable AccessData> data;
  private final KeyRules rules;
  private final InstantSource clock;

  /// @param data null while the node starts
  public KeyAuthenticator(
      Supplier<@Nullable AccessData> data, KeyRules rules, InstantSource clock) {
    this.data = requireNonNull(data, "data");
    this.rules = requireNonNull(rules, "rules");
    this.clock = requireNonNull(clock, "clock");
  }

  @Override
  public Caller authenticate(RequestHeaders headers) {
    String given = headers.value("Authorization").orElse(null);
    if (rules.needed()) {
      return recognised(loaded(), given);
    }
    AccessData known = data.get();
    return known == null ? Caller.ANYONE : welcomed(known, given);
  }

  @Override
  public Caller anonymous() {
    return anonymous(loaded());
  }

  @Override
  public String secretOf(AwsAccessKeyId id) {
    AccessData known = loaded();
    String locator = id.locator();
    String adminHash = rules.adminHash(locator).orElse(null);
    if (adminHash != null) {
      return decrypt(id, adminHash);
    }
    ApiKey key = known.book().keyByLocator(locator);
    if (key == null && rules.needed() && !known.book().isDeletedLocator(locator)) {
      catchUp(known);
      key = known.book().keyByLocator(locator);
    }
    if (key == null) {
      throw new ReplyException(AccessRefusal.unknownKey());
    }
    String secret = decrypt(id, key.hash());
    checkValid(Rights.of(known.book(), key, rules.scopedReachSystem()));
    return secret;
  }

  /// Every modified id must get the same error by the same path. See [AwsAccessKeyId#decrypt].
  private static String decrypt(AwsAccessKeyId id, String hash) {
    return KeyText.decrypt(id, hash)
        .orElseThrow(() -> new ReplyException(AccessRefusal.unknownKey()));
  }

  @Override
  public Caller callerWith(String apiKey) {
    return withKey(loaded(), apiKey);
  }

  private AccessData loaded() {
    AccessData known = data.get();
    if (known == null || (rules.needed() && !known.isLoaded())) {
      throw Refusals.starting();
    }
    return known;
  }

  private Caller recognised(AccessData known, @Nullable String given) {
    if (given == null) {
      return anonymous(known);
    }
    String key =
        bearerToken(given).orElseThrow(() -> malformed("invalid authorization header format"));
    return key.isEmpty() ? anonymous(known) : withKey(known, key);
  }

  /// Returns the token of an `Authorization` header, or empty if its scheme is not `Bearer`.
  static Optional<String> bearerToken(String header) {
    Matcher bearer = BEARER.matcher(header);
    return bearer.lookingAt() ? Optional.of(header.substring(bearer.end())) : Optional.empty();
  }

  private Caller withKey(AccessData known, String text) {
    String hash = KeyText.hash(text);
    if (rules.isAdmin(hash)) {
      return new Caller("admin-key", null, Rights.UNLIMITED, rules.needed());
    }
    ApiKey key = known.book().keyByHash(hash);
    // The format is checked only for unknown keys, because that costs more than the lookup.
    if (key == null && !KeyText.isKey(text)) {
      throw malformed("api key is invalid");
    }
    if (key == null && rules.needed() && !known.book().isDeletedKey(hash)) {
      catchUp(known);
      key = known.book().keyByHash(hash);
    }
    if (key == null) {
      throw new ReplyException(AccessRefusal.unknownKey());
    }
    Caller caller = caller(known, key);
    checkValid(caller.rights());
    known.uses().note(key.id());
    return caller;
  }

  /// Reads the latest changes, because another node may have created an unknown key just now.
  private static void catchUp(AccessData known) {
    if (!known.catchUp(CATCH_UP)) {
      throw Refusals.notReady("the API keys could not be read in time");
    }
  }

  private void checkValid(Rights rights) {
    AccessRefusal invalidity = rights.invalidity(clock.instant());
    if (invalidity != null) {
      throw new ReplyException(invalidity);
    }
  }

  private Caller anonymous(AccessData known) {
    return new Caller(ANONYMOUS, null, Rights.anonymous(known.book()), rules.needed());
  }

  private Caller caller(AccessData known, ApiKey key) {
    Rights rights = Rights.of(known.book(), key, rules.scopedReachSystem());
    User user = rights.user();
    String name = user == null ? key.prefix() : user.username() + " " + key.prefix();
    return new Caller(name, null, rights, rules.needed());
  }

  /// On an open node, a valid key identifies the caller, and everyone else is anonymous.
  private Caller welcomed(AccessData known, @Nullable String given) {
    try {
      return recognised(known, given);
    } catch (ReplyException e) {
      return anonymous(known).refusedWithKeys(e.why().orElseThrow());
    }
  }

  private static ReplyException malformed(String message) {
    return new ReplyException(ReplyCode.UNAUTHORIZED, RefusalCode.MALFORMED_KEY, message);
  }
}
