package io.querator.connectors.sqs.signature;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.querator.access.AccessRefusal;
import io.querator.access.KeyText;
import io.querator.access.Rights;
import io.querator.api.Caller;
import io.querator.api.ReplyException;
import io.querator.client.AwsAccessKeyId;
import io.querator.client.RefusalCode;
import io.querator.connectors.sqs.SqsAuthenticator;
import io.querator.connectors.sqs.SqsError;
import io.querator.connectors.sqs.SqsException;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;

/// The requests were signed by `SigV4Auth` of botocore 1.43.11.
class SignatureAuthenticatorTest {
  private static final String KEY = "qtr-test-" + "0".repeat(43);
  private static final String ID = AwsAccessKeyId.of(KEY).text();
  private static final Instant SIGNED_AT = Instant.parse("2026-03-01T12:00:00Z");

  private static final String JSON =
      """
      POST /
      Host: localhost:2319
      Content-Type: application/x-amz-json-1.0
      X-Amz-Target: AmazonSQS.SendMessage
      X-Amz-Date: 20260301T120000Z
      Authorization: AWS4-HMAC-SHA256 Credential=<id>/20260301/us-east-1/sqs/aws4_request, \
      SignedHeaders=content-type;host;x-amz-date;x-amz-target, \
      Signature=0b8e702e4bf099236a7a9b1fe596392f9e28113b1b4c9e83925f1fb03de73c32

      {"QueueUrl":"q","MessageBody":"é"}\
      """;

  private static final String FORM =
      """
      POST /000000000000/a%20b.fifo
      Host: localhost:2319
      Content-Type: application/x-www-form-urlencoded; charset=utf-8
      X-Note:  a   b\s
      X-Amz-Date: 20260301T120000Z
      X-Amz-Security-Token: token
      Authorization: AWS4-HMAC-SHA256 Credential=<id>/20260301/elasticmq/sqs/aws4_request, \
      SignedHeaders=content-type;host;x-amz-date;x-amz-security-token;x-note, \
      Signature=6e86a0eb81e4257815dcdbb7f01386a83c0747c24f56960506fc7bf1019f7a6b

      Action=ReceiveMessage\
      """;

  private static final String GET =
      """
      GET /?QueueUrl=http%3A%2F%2Fh%2F1%2Fq&MessageBody=a+b%2Bc~%2A%C3%A9&Action=SendMessage&A.1=&A=x
      Host: localhost:2319
      X-Amz-Date: 20260301T120000Z
      Authorization: AWS4-HMAC-SHA256 Credential=<id>/20260301/us-east-1/sqs/aws4_request, \
      SignedHeaders=host;x-amz-date, \
      Signature=14e808f020d7ab1dc39e9ff705aeaaf249d618f9fde7f41d69c16ef22415b963

      """;

  private static final String WITH_DATE_HEADER =
      """
      POST /
      Host: localhost:2319
      Content-Type: application/x-amz-json-1.0
      X-Amz-Target: AmazonSQS.SendMessage
      Date: Sun, 01 Mar 2026 12:00:00 -0000
      Authorization: AWS4-HMAC-SHA256 Credential=<id>/20260301/us-east-1/sqs/aws4_request, \
      SignedHeaders=content-type;date;host;x-amz-target, \
      Signature=b8bfd00a134cfddd1dc2fe2070ca82c4291d382d9c397850e540418ac39e37cb

      {}\
      """;

  static final List<String> SIGNED =
      List.of(JSON, FORM, GET, WITH_DATE_HEADER, JSON.replace(", Sign", ",Sign"));

  /// Knows only [#KEY].
  private record OneKey(boolean needed) implements SigningKeys {
    @Override
    public Caller anonymous() {
      return new Caller("anonymous", null, Rights.UNLIMITED, needed);
    }

    @Override
    public String secretOf(AwsAccessKeyId id) {
      return KeyText.decrypt(id, KeyText.hash(KEY))
          .orElseThrow(() -> new ReplyException(AccessRefusal.unknownKey()));
    }

    @Override
    public Caller callerWith(String apiKey) {
      return new Caller(apiKey, null, Rights.UNLIMITED, needed);
    }
  }

  private Instant now = SIGNED_AT;
  private final SqsAuthenticator keyed = new SignatureAuthenticator(new OneKey(true), () -> now);
  private final SqsAuthenticator open = new SignatureAuthenticator(new OneKey(false), () -> now);

  private static TestRequest request(String text) {
    return new TestRequest(text.replace("<id>", ID));
  }

  private static TestRequest changed(String text, String from, String to) {
    assertThat(text).contains(from);
    return request(text.replace(from, to.replace("<br>", "\n")));
  }

  private static Caller caller(SqsAuthenticator authenticator, TestRequest request) {
    return authenticator.claim(request).verify(request.readBody());
  }

  /// With keys, `step` must fail and be audited. Without, the request must be served as anonymous.
  private void assertRejected(TestRequest request, Runnable step, SqsError error, String text) {
    assertThatExceptionOfType(SqsException.class)
        .isThrownBy(step::run)
        .withMessageContaining(text)
        .withMessageNotContaining(ID)
        .satisfies(failure -> assertThat(failure.error()).isEqualTo(error));
    Caller unverified = caller(open, request);
    assertThat(request.refusals).hasSize(1);
    assertThat(unverified.name()).isEqualTo("anonymous");
    assertThat(request.refusals.getFirst().why()).contains(unverified.refusal());
  }

  @ParameterizedTest
  @FieldSource("SIGNED")
  void acceptsWhatBotocoreSigned(String text) {
    for (SqsAuthenticator authenticator : List.of(keyed, open)) {
      Caller caller = caller(authenticator, request(text));

      assertThat(caller.name()).isEqualTo(KEY);
      assertThat(caller.refusal()).isNull();
    }
  }

  @Test
  void treatsARequestWithoutCredentialsAsAnonymous() {
    assertThat(caller(keyed, changed(JSON, "Authorization", "Other")).name())
        .isEqualTo("anonymous");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          "é"          | "e"
          localhost    | 127.0.0.1
          SendMessage  | PurgeQueue
          T120000Z     | T120001Z
          us-east-1    | us-east-2
          POST /       | GET /
          POST /       | POST /000000000000/q
          POST /       | POST /?QueueUrl=other
          json-1.0     | json-1.1
          content-type;| ''
          Signature=0b | Signature=0c
          3c32         | 3c3
          """)
  void rejectsAChangedRequest(String from, String to) {
    TestRequest request = changed(JSON, from, to);

    assertRejected(
        request, () -> caller(keyed, request), SqsError.SIGNATURE_DOES_NOT_MATCH, "does not match");
  }

  @ParameterizedTest
  @CsvSource({
    "a+b, a%2Bb, SIGNATURE_DOES_NOT_MATCH, does not match",
    "&A=x, '', SIGNATURE_DOES_NOT_MATCH, does not match",
    "&A=x, &A=y&A=x, INCOMPLETE_SIGNATURE, repeats a parameter",
    "&A=x, &A=%x, INCOMPLETE_SIGNATURE, not percent-encoded",
  })
  void rejectsAChangedQuery(String from, String to, SqsError error, String text) {
    TestRequest request = changed(GET, from, to);

    assertRejected(request, () -> caller(keyed, request), error, text);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          AWS4-HMAC-SHA256 | Bearer                           | must use the algorithm
          AWS4-HMAC-SHA256 | AWS4-ECDSA-P256-SHA256           | must use the algorithm
          Credential=      | ''                               | distinct key=value pairs
          Credential=      | Signature=1 Credential=          | distinct key=value pairs
          Credential=      | Other=                           | Credential
          SignedHeaders=   | Other=                           | SignedHeaders
          Signature=       | Other=                           | Signature
          /us-east-1       | ''                               | of the form
          ;host            | ''                               | host' must be
          ;x-amz-target    | ''                               | x-amz-target' must be
          ;host            | ;host;host                       | distinct header names
          ;host            | ;;host                           | distinct header names
          content-type;    | Content-Type;                    | in lower case
          X-Amz-Date:      | Other:                           | requires existence
          20260301T120000Z | 20260230T120000Z                 | ISO-8601
          20260301T120000Z | yesterday                        | ISO-8601
          Host:            | X-Amz-Date: 1<br>Host:           | more than one
          Host:            | X-Amz-Target: 1<br>Host:         | more than one
          Host:            | Authorization: Basic a<br>Host:  | more than one
          """)
  void rejectsAMalformedSignatureBeforeTheBodyIsRead(String from, String to, String text) {
    TestRequest request = changed(JSON, from, to);

    assertRejected(request, () -> keyed.claim(request), SqsError.INCOMPLETE_SIGNATURE, text);
  }

  @ParameterizedTest
  @CsvSource({
    "/20260301/, /20260228/, Date in Credential scope",
    "/sqs/, /sns/, correct service",
    "aws4_request, aws5_request, valid terminator",
  })
  void rejectsAnotherScope(String from, String to, String text) {
    TestRequest request = changed(JSON, from, to);

    assertRejected(request, () -> keyed.claim(request), SqsError.SIGNATURE_DOES_NOT_MATCH, text);
  }

  @ParameterizedTest
  @CsvSource({"1, Signature expired", "-1, Signature not yet current"})
  void allowsClocksToDifferByFifteenMinutes(int direction, String text) {
    TestRequest request = request(JSON);

    now = SIGNED_AT.plusSeconds(direction * 900L);
    assertThat(caller(keyed, request).name()).isEqualTo(KEY);

    now = now.plusSeconds(direction);
    assertRejected(request, () -> keyed.claim(request), SqsError.SIGNATURE_DOES_NOT_MATCH, text);
  }

  @Test
  void rejectsAnUnknownIdBeforeTheBodyIsRead() {
    assertUnknown(AwsAccessKeyId.of(KEY + "1").text(), RefusalCode.UNKNOWN_KEY);
    assertUnknown("AKIAIOSFODNN7EXAMPLE", RefusalCode.MALFORMED_KEY);
    assertUnknown(KEY, RefusalCode.MALFORMED_KEY);
  }

  private void assertUnknown(String id, RefusalCode why) {
    TestRequest request = changed(JSON, "<id>", id);

    assertThatExceptionOfType(ReplyException.class)
        .isThrownBy(() -> keyed.claim(request))
        .withMessageNotContaining(id)
        .satisfies(failure -> assertThat(failure.why()).contains(why));
    assertThat(caller(open, request).refusal()).isEqualTo(why);
  }
}
