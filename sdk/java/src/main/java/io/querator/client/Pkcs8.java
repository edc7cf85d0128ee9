package io.querator.client;

import java.io.ByteArrayOutputStream;
import java.security.PublicKey;
import java.util.Arrays;

/// Converts PKCS #1 (RSA) and SEC 1 (EC) private keys to PKCS #8, the only format that the JDK
/// reads. PKCS #8 is such a key with a version and an algorithm identifier in front (RFC 5208
/// section 5).
final class Pkcs8 {
  private static final int OCTET_STRING = 0x04;
  private static final int SEQUENCE = 0x30;
  private static final byte[] VERSION_0 = {0x02, 0x01, 0x00};

  private Pkcs8() {}

  /// @param key in DER
  /// @param certified the matching public key, which names the algorithm and the curve
  static byte[] wrap(byte[] key, PublicKey certified) {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    content.writeBytes(VERSION_0);
    content.writeBytes(algorithm(certified.getEncoded()));
    content.writeBytes(element(OCTET_STRING, key));
    return element(SEQUENCE, content.toByteArray());
  }

  /// Returns the first element of a SubjectPublicKeyInfo (RFC 5280 section 4.1).
  private static byte[] algorithm(byte[] publicKey) {
    int start = 2 + extraLengthBytes(publicKey[1]);
    int extra = extraLengthBytes(publicKey[start + 1]);
    int length = extra == 0 ? publicKey[start + 1] : 0;
    for (int i = 0; i < extra; i++) {
      length = (length << 8) | (publicKey[start + 2 + i] & 0xff);
    }
    return Arrays.copyOfRange(publicKey, start, start + 2 + extra + length);
  }

  /// In DER, a first length byte with the high bit set counts the length bytes that follow.
  private static int extraLengthBytes(byte first) {
    return first < 0 ? first & 0x7f : 0;
  }

  private static byte[] element(int tag, byte[] content) {
    ByteArrayOutputStream element = new ByteArrayOutputStream();
    element.write(tag);
    if (content.length < 0x80) {
      element.write(content.length);
    } else {
      int bytes = Integer.BYTES - Integer.numberOfLeadingZeros(content.length) / 8;
      element.write(0x80 | bytes);
      for (int i = bytes - 1; i >= 0; i--) {
        element.write(content.length >> (8 * i));
      }
    }
    element.writeBytes(content);
    return element.toByteArray();
  }
}
