package io.querator.client;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// The access key id that an AWS SDK needs to call Querator's SQS endpoint. The secret access key
/// is the API key itself.
///
/// ```java
/// AwsBasicCredentials.create(AwsAccessKeyId.of(apiKey).text(), apiKey)
/// ```
///
/// A node needs the API key to verify a signature, but stores only the key's SHA-256 hash. The id
/// therefore contains the key, encrypted under that hash (ADR 48). Anyone who has both the id and
/// the hash can recover the key, so [#toString] hides the id.
public final class AwsAccessKeyId {
  /// The length of the longest API key that has an id.
  public static final int KEY_LENGTH_MAX = 256;

  private static final Pattern KEY = Pattern.compile("qtr-[0-9A-Za-z-]{45,}");
  private static final String PREFIX = "QTR";
  private static final String BASE32 = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
  private static final int LOCATOR_BYTES = 10;
  private static final byte[] LOCATOR_LABEL = "sqs-id".getBytes(US_ASCII);
  private static final byte[] KEYSTREAM_LABEL = "sqs-pad".getBytes(US_ASCII);

  /// The locator, followed by the encrypted key.
  private final byte[] bytes;

  private AwsAccessKeyId(byte[] bytes) {
    this.bytes = bytes;
  }

  /// Computes the id of an API key.
  ///
  /// @throws IllegalArgumentException if the text is not an API key, or is too long
  public static AwsAccessKeyId of(String apiKey) {
    if (apiKey.length() > KEY_LENGTH_MAX) {
      throw new IllegalArgumentException(
          "an API key for SQS clients can have at most " + KEY_LENGTH_MAX + " characters");
    }
    if (!KEY.matcher(apiKey).matches()) {
      throw new IllegalArgumentException(
          "not an API key; a key looks like qtr-live- followed by 43 letters and digits");
    }
    byte[] key = apiKey.getBytes(US_ASCII);
    Mac hmac = hmac(sha256(key));
    byte[] bytes = Arrays.copyOf(hmac.doFinal(LOCATOR_LABEL), LOCATOR_BYTES + key.length);
    applyKeystream(hmac, key);
    System.arraycopy(key, 0, bytes, LOCATOR_BYTES, key.length);
    return new AwsAccessKeyId(bytes);
  }

  /// Reads an id. Returns empty unless the text is exactly what [#text] would return, so that each
  /// id has only one spelling.
  public static Optional<AwsAccessKeyId> parse(String text) {
    int length = (text.length() - PREFIX.length()) * 5 / 8;
    if (!text.startsWith(PREFIX)
        || length <= LOCATOR_BYTES
        || length > LOCATOR_BYTES + KEY_LENGTH_MAX) {
      return Optional.empty();
    }
    byte[] bytes = new byte[length];
    int pending = 0;
    int bits = 0;
    int filled = 0;
    for (int i = PREFIX.length(); i < text.length(); i++) {
      int digit = BASE32.indexOf(text.charAt(i));
      if (digit < 0) {
        return Optional.empty();
      }
      pending = pending << 5 | digit;
      bits += 5;
      if (bits >= 8) {
        bits -= 8;
        bytes[filled++] = (byte) (pending >> bits);
        pending &= (1 << bits) - 1;
      }
    }
    return bits < 5 && pending == 0 ? Optional.of(new AwsAccessKeyId(bytes)) : Optional.empty();
  }

  /// Returns the id as AWS SDKs take it.
  public String text() {
    StringBuilder text = new StringBuilder(PREFIX);
    int pending = 0;
    int bits = 0;
    for (byte next : bytes) {
      pending = pending << 8 | (next & 0xFF);
      for (bits += 8; bits >= 5; bits -= 5) {
        text.append(BASE32.charAt((pending >> (bits - 5)) & 31));
      }
    }
    if (bits > 0) {
      text.append(BASE32.charAt((pending << (5 - bits)) & 31));
    }
    return text.toString();
  }

  /// Returns the part of the id by which a node finds the key's hash. It is not secret.
  public String locator() {
    return HexFormat.of().formatHex(bytes, 0, LOCATOR_BYTES);
  }

  /// Returns the [#locator] of the API key that has this SHA-256 hash.
  public static String locatorOf(byte[] keyHash) {
    return HexFormat.of().formatHex(hmac(keyHash).doFinal(LOCATOR_LABEL), 0, LOCATOR_BYTES);
  }

  /// Decrypts the API key. Returns empty unless the result has exactly this SHA-256 hash.
  public Optional<String> decrypt(byte[] keyHash) {
    byte[] key = Arrays.copyOfRange(bytes, LOCATOR_BYTES, bytes.length);
    applyKeystream(hmac(keyHash), key);
    // Nothing may look at the bytes before this check. A client can flip any bit of them, and each
    // reaction that depends on their values would reveal a part of the key.
    return MessageDigest.isEqual(sha256(key), keyHash)
        ? Optional.of(new String(key, US_ASCII))
        : Optional.empty();
  }

  /// Encrypts or decrypts in place, with HMAC in counter mode.
  private static void applyKeystream(Mac hmac, byte[] key) {
    int blockBytes = hmac.getMacLength();
    for (int start = 0; start < key.length; start += blockBytes) {
      hmac.update(KEYSTREAM_LABEL);
      hmac.update((byte) (start / blockBytes));
      byte[] block = hmac.doFinal();
      for (int i = start; i < Math.min(key.length, start + blockBytes); i++) {
        key[i] ^= block[i - start];
      }
    }
  }

  private static Mac hmac(byte[] keyHash) {
    try {
      Mac hmac = Mac.getInstance("HmacSHA256");
      hmac.init(new SecretKeySpec(keyHash, "HmacSHA256"));
      return hmac;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform has HMAC-SHA-256", e);
    }
  }

  private static byte[] sha256(byte[] key) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(key);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }

  @Override
  public String toString() {
    return "********";
  }
}
