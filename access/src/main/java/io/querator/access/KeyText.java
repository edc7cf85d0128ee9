package io.querator.access;

import io.querator.client.AwsAccessKeyId;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/// The text of an API key as clients send it: `qtr-<tag>-<entropy>`.
public final class KeyText {
  /// The error message for a malformed key.
  public static final String FORM_TEXT =
      "must be like qtr-admin- and 43 or more letters and digits; to make one: echo"
          + " \"qtr-admin-$(openssl rand -hex 32)\"";

  static final String DEFAULT_TAG = "live";

  private static final Pattern FORM = Pattern.compile("qtr-[0-9a-z]{1,16}-[0-9A-Za-z]{43,}");
  private static final Pattern AWS_ACCESS_KEY_ID = Pattern.compile("QTR[A-Z2-7]{40,}");
  private static final int RANDOM_BYTES = 32;

  /// The number of base 62 digits that 32 bytes need.
  private static final int ENTROPY_LENGTH = 43;

  private static final int PREFIX_ENTROPY = 8;

  private KeyText() {}

  /// Whether a text has the form of a key.
  public static boolean isKey(String text) {
    return FORM.matcher(text).matches();
  }

  /// Generates a key.
  ///
  /// @param random must be cryptographically secure
  static String create(String tag, RandomGenerator random) {
    byte[] bytes = new byte[RANDOM_BYTES];
    random.nextBytes(bytes);
    return "qtr-" + tag + "-" + Ids.base62(bytes, ENTROPY_LENGTH);
  }

  /// Returns the stored form of a key, which is its SHA-256 in base64url. A slow password hash is
  /// unnecessary, because a key has as much entropy as its hash.
  public static String hash(String key) {
    try {
      byte[] hash =
          MessageDigest.getInstance("SHA-256").digest(key.getBytes(StandardCharsets.UTF_8));
      return Base64.getUrlEncoder().withoutPadding().encodeToString(hash);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }

  /// Returns the [AwsAccessKeyId#locator] of the key that has this [#hash].
  public static String locator(String hash) {
    return AwsAccessKeyId.locatorOf(Base64.getUrlDecoder().decode(hash));
  }

  /// Returns the key that an AWS access key id contains, if that key has this [#hash].
  public static Optional<String> decrypt(AwsAccessKeyId id, String hash) {
    return id.decrypt(Base64.getUrlDecoder().decode(hash));
  }

  /// Returns the start of a key, which is displayed so that people can tell keys apart.
  public static String prefix(String key) {
    return key.substring(0, key.lastIndexOf('-') + 1 + PREFIX_ENTROPY);
  }

  /// Returns the text with each key cut to its [#prefix], and without AWS access key ids.
  public static String withoutKeys(String text) {
    String withoutIds = AWS_ACCESS_KEY_ID.matcher(text).replaceAll("QTR...");
    return FORM.matcher(withoutIds).replaceAll(key -> prefix(key.group()) + "...");
  }
}
