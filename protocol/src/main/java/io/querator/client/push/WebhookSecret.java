package io.querator.client.push;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// A signing key of [Standard Webhooks](https://www.standardwebhooks.com). [#toString] hides it.
///
/// ```java
/// String forCustomer = WebhookSecret.parse(queueSecret).forTenant("acme").text();
/// ```
public final class WebhookSecret {
  /// The label from which a tenant's secret is derived, unless an item names others.
  public static final String DEFAULT_LABEL = "1";

  private static final String PREFIX = "whsec_";
  private static final String ALGORITHM = "HmacSHA256";
  private static final Pattern LABEL = Pattern.compile("[a-z0-9]{1,32}");
  private static final int BYTES_MIN = 24;
  private static final int BYTES_MAX = 64;
  private static final int GENERATED_BYTES = 32;

  private final byte[] key;

  /// Creating a [Mac] costs more than signing a small body. A thread takes this one while it signs.
  private final AtomicReference<@Nullable Mac> idleMac = new AtomicReference<>();

  private WebhookSecret(byte[] key) {
    this.key = key;
  }

  /// Returns a new random secret.
  public static WebhookSecret generate() {
    byte[] key = new byte[GENERATED_BYTES];
    new SecureRandom().nextBytes(key);
    return new WebhookSecret(key);
  }

  /// @throws IllegalArgumentException if `text` is not a secret. The message does not quote it
  public static WebhookSecret parse(String text) {
    byte[] key = text.startsWith(PREFIX) ? decode(text.substring(PREFIX.length())) : new byte[0];
    if (key.length < BYTES_MIN || key.length > BYTES_MAX) {
      throw new IllegalArgumentException(
          "a secret is 'whsec_' followed by the base64 of 24 to 64 bytes");
    }
    return new WebhookSecret(key);
  }

  private static byte[] decode(String base64) {
    try {
      return Base64.getDecoder().decode(base64);
    } catch (IllegalArgumentException e) {
      // Its message quotes a character of the secret.
      return new byte[0];
    }
  }

  /// Whether a text can be a label: 1 to 32 characters of `a-z` and `0-9`.
  public static boolean isLabel(String text) {
    return LABEL.matcher(text).matches();
  }

  /// Derives the secret that signs a tenant's requests in a queue that pushes to `prefixes`.
  public WebhookSecret forTenant(String tenant) {
    return forTenant(tenant, DEFAULT_LABEL);
  }

  /// Like [#forTenant(String)], for items whose header `push-keys` names `label`.
  ///
  /// @throws IllegalArgumentException if the tenant is empty or the label is invalid
  public WebhookSecret forTenant(String tenant, String label) {
    if (tenant.isEmpty()) {
      throw new IllegalArgumentException("the tenant cannot be empty");
    }
    if (!isLabel(label)) {
      throw new IllegalArgumentException("a label has 1 to 32 characters of a-z and 0-9");
    }
    return new WebhookSecret(hmac(label + ":" + tenant, new byte[0]));
  }

  /// Returns one entry of the header `webhook-signature`.
  public String sign(String id, long timestampSeconds, byte[] body) {
    return "v1,"
        + Base64.getEncoder().encodeToString(hmac(id + "." + timestampSeconds + ".", body));
  }

  private byte[] hmac(String text, byte[] body) {
    Mac idle = idleMac.getAndSet(null);
    Mac mac = idle == null ? newMac() : idle;
    mac.update(text.getBytes(UTF_8));
    byte[] result = mac.doFinal(body);
    idleMac.set(mac);
    return result;
  }

  private Mac newMac() {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(new SecretKeySpec(key, ALGORITHM));
      return mac;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM has no " + ALGORITHM, e);
    }
  }

  /// Returns the secret in the form `whsec_…`.
  public String text() {
    return PREFIX + Base64.getEncoder().encodeToString(key);
  }

  @Override
  public String toString() {
    return "WebhookSecret";
  }
}
