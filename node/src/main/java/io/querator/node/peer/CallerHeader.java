package io.querator.node.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Optional;

/// The header that names the original caller of a forwarded call for the owner's audit log, as
/// `<caller> <mac>`. It grants no rights. It is signed separately from the [Signature].
final class CallerHeader {
  static final String NAME = "Querator-Caller";

  private CallerHeader() {}

  /// @param signature the value of [Signature#HEADER], which ties this header to one request
  static String signed(String caller, String signature, byte[] secret) {
    return withMac(URLEncoder.encode(caller, UTF_8).replace("+", "%20"), signature, secret);
  }

  /// Returns the caller, or empty if `header` was not signed for this request with this secret.
  static Optional<String> verified(String header, String signature, byte[] secret) {
    String caller = header.split(" ", 2)[0];
    return MessageDigest.isEqual(
            withMac(caller, signature, secret).getBytes(UTF_8), header.getBytes(UTF_8))
        ? Optional.of(URLDecoder.decode(caller, UTF_8))
        : Optional.empty();
  }

  private static String withMac(String caller, String signature, byte[] secret) {
    return caller
        + " "
        + Base64.getEncoder().encodeToString(Signature.hmac(caller + "\n" + signature, secret));
  }
}
