package io.querator.connectors.sqs.signature;

import io.querator.connectors.sqs.SqsError;
import io.querator.connectors.sqs.SqsException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.StringTokenizer;

/// The parts of a header such as `AWS4-HMAC-SHA256
/// Credential=ID/20260101/us-east-1/sqs/aws4_request, SignedHeaders=host;x-amz-date,
/// Signature=5fa0…`.
///
/// No error message repeats a part of the header, because clients may have put a key into any part.
///
/// @param scope the credential without the id: day, region, service and `aws4_request`
record AuthorizationHeader(
    String accessKeyId, List<String> scope, List<String> signedHeaders, String signature) {
  static final String ALGORITHM = "AWS4-HMAC-SHA256";

  private static final int CREDENTIAL_PARTS = 5;

  /// @throws SqsException if the header is malformed
  static AuthorizationHeader parse(String header) {
    StringTokenizer tokens = new StringTokenizer(header, ", ");
    if (!tokens.hasMoreTokens() || !tokens.nextToken().equals(ALGORITHM)) {
      throw incomplete("must use the algorithm " + ALGORITHM + ".");
    }
    Map<String, String> parameters = new HashMap<>();
    while (tokens.hasMoreTokens()) {
      String[] pair = tokens.nextToken().split("=", 2);
      if (pair.length < 2 || parameters.put(pair[0], pair[1]) != null) {
        throw incomplete("must consist of distinct key=value pairs.");
      }
    }
    List<String> credential = List.of(required(parameters, "Credential").split("/", -1));
    if (credential.size() != CREDENTIAL_PARTS) {
      throw incomplete("requires a Credential of the form id/date/region/sqs/aws4_request.");
    }
    List<String> signedHeaders = List.of(required(parameters, "SignedHeaders").split(";", -1));
    if (new HashSet<>(signedHeaders).size() < signedHeaders.size()
        || !signedHeaders.stream().allMatch(AuthorizationHeader::isLowerCaseName)) {
      throw incomplete("requires SignedHeaders to be distinct header names in lower case.");
    }
    return new AuthorizationHeader(
        credential.getFirst(),
        credential.subList(1, CREDENTIAL_PARTS),
        signedHeaders,
        required(parameters, "Signature"));
  }

  private static boolean isLowerCaseName(String name) {
    for (int i = 0; i < name.length(); i++) {
      char c = name.charAt(i);
      if (c <= ' ' || c > '~' || c == ':' || (c >= 'A' && c <= 'Z')) {
        return false;
      }
    }
    return !name.isEmpty();
  }

  private static String required(Map<String, String> parameters, String name) {
    String value = parameters.get(name);
    if (value == null) {
      throw incomplete("requires '" + name + "' parameter.");
    }
    return value;
  }

  private static SqsException incomplete(String problem) {
    return SqsError.INCOMPLETE_SIGNATURE.because("Authorization header " + problem);
  }

  /// Leaves out the access key id, which must not be logged.
  @Override
  public String toString() {
    return "AuthorizationHeader" + scope;
  }
}
