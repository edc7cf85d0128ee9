package io.querator.node.contract.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.querator.access.KeyText;
import io.querator.client.AwsAccessKeyId;
import io.querator.client.Call;
import io.querator.client.message.APIKeyCreateRequest;
import io.querator.client.message.APIKeyCreateResponse;
import io.querator.client.message.APIKeyMetadata;
import io.querator.client.message.APIKeysDeleteRequest;
import io.querator.client.message.APIKeysListRequest;
import io.querator.client.message.NamespaceInfo;
import io.querator.client.message.QueuesInfoRequest;
import io.querator.node.contract.Answer;
import io.querator.node.contract.ApiClient;
import io.querator.node.contract.Encoding;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestServer;
import java.io.IOException;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.apache.commons.codec.binary.Base32;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/// Signatures and permissions of SQS requests to a node that needs API keys.
class SqsAccessIT {
  private static final String UNKNOWN_ID = "InvalidClientTokenId";
  private static final String MISMATCH = "SignatureDoesNotMatch";
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private static final List<String> QUEUE_PERMISSIONS =
      Stream.of("produce lease complete retry stats create delete list update clear".split(" ", -1))
          .map(name -> "queue." + name)
          .toList();

  private static @Nullable TestServer started;

  private final TestServer server = requireNonNull(started);
  private final TestQueue queue = server.queue();
  private final String url = "'QueueUrl':'" + queue.name() + "'";
  private final String message = ("{" + url + ",'MessageBody':'hello'}").replace('\'', '"');

  @BeforeAll
  static void startServer() {
    started = TestServer.onStorages(List.of("--storage=memory", "--access-mode=keys"));
  }

  @AfterAll
  static void stopServer() {
    requireNonNull(started).close();
  }

  private static APIKeyCreateRequest.Builder key(String... permissions) {
    return APIKeyCreateRequest.newBuilder().addAllPermissions(List.of(permissions));
  }

  private APIKeyCreateResponse create(APIKeyCreateRequest.Builder key) {
    return server
        .api()
        .send(Call.APIKEYS_CREATE, key, Encoding.JSON, "application/json")
        .as(APIKeyCreateResponse.getDefaultInstance());
  }

  private SqsSigner signer(APIKeyCreateResponse key) {
    return new SqsSigner(server, key.getAwsAccessKeyId(), key.getKey());
  }

  private SqsSigner signer(String... permissions) {
    return signer(create(key(permissions)));
  }

  private Answer post(String body, String... headers) {
    try (ApiClient withoutKey = new ApiClient(server::uri)) {
      return withoutKey.exchange("POST", "/", body.getBytes(UTF_8), headers);
    }
  }

  private static void assertOk(Answer answer) {
    assertThat(answer.status()).as(answer.text()).isEqualTo(200);
  }

  private static void assertForbidden(Answer answer, String code) {
    assertThat(answer.status()).as(answer.text()).isEqualTo(403);
    assertThat(answer.header("x-amzn-query-error")).isEqualTo(code + ";Sender");
  }

  @Test
  void aSignatureCoversTheBytesOfAHeaderThatIsNotAscii() {
    String[] headers =
        signer("queue.produce").jsonHeaders("SendMessage", message, Map.of("X-Note", "заказ"));
    assertOk(post(message, headers));

    headers[List.of(headers).indexOf("X-Note") + 1] = ApiClient.inUtf8("показ");
    assertThat(post(message, headers).text()).contains(MISMATCH);
  }

  @Test
  void acceptsSignaturesInBothProtocols() {
    SqsSigner signer = signer("queue.produce");
    String body = "a b+c/é~*&=";
    String form =
        "Action=SendMessage&MessageBody=" + URLEncoder.encode(body, UTF_8).replace("+", "%20");

    assertOk(signer.json("SendMessage", "{" + url + ",'MessageBody':'" + body + "'}"));
    assertOk(signer.form("/000000000000/" + queue.name(), form));
    assertOk(signer.get("/?QueueUrl=" + queue.name() + "&" + form));

    assertThat(TestQueue.payloads(queue.items())).containsExactly(body, body, body);
  }

  @Test
  void acceptsAConfiguredAdminKeyWithALongId() {
    String admin = "qtr-admin-" + "0123456789abcdef".repeat(4);
    try (TestServer own =
        TestServer.onStorages(List.of("--storage=memory", "--access-admin-key=" + admin))) {
      SqsSigner signer = SqsSigner.of(own, admin);

      assertOk(signer.json("CreateQueue", "{'QueueName':'q'}"));
      assertForbidden(
          new SqsSigner(own, signer.accessKeyId(), admin + "0").json("ListQueues", "{}"), MISMATCH);
    }
  }

  @Test
  void rejectsAChangedBodyHostTargetOrTime() {
    String[] headers = signer("queue.*").jsonHeaders("SendMessage", message);

    assertForbidden(post(message.replace("hello", "other"), headers), MISMATCH);
    assertForbidden(post(message, with(headers, "Host", "localhost:1")), MISMATCH);
    assertForbidden(
        post(message, with(headers, "X-Amz-Target", "AmazonSQS.DeleteQueue")), MISMATCH);
    Answer old = post(message, with(headers, "X-Amz-Date", "20200101T000000Z"));
    assertForbidden(old, MISMATCH);
    assertThat(old.text()).contains("Signature expired");
    assertThat(old.header("Date")).as("by which SDKs correct their clocks").isNotEmpty();
    assertThat(queue.items()).isEmpty();

    assertOk(post(message, headers));
  }

  @Test
  void doesNotIgnoreTheBodyBecauseOfAnUnsignedContentType() {
    String target = "/?Action=SendMessage&MessageBody=a&QueueUrl=" + queue.name();
    SqsSigner signer = signer("queue.produce");

    Answer answer = signer.post(target, "DelaySeconds=900", "text/plain");

    assertThat(answer.text()).contains("InvalidParameterValue", "x-www-form-urlencoded");
    assertThat(queue.items()).isEmpty();
    assertOk(signer.post(target, "", "text/plain"));
  }

  private static String[] with(String[] headers, String name, String value) {
    String[] changed = headers.clone();
    changed[List.of(headers).indexOf(name) + 1] = value;
    return changed;
  }

  @Test
  void acceptsNeitherTheHashNorTheIdAsTheSecretAndRecordsNoUse() {
    APIKeyCreateResponse key = create(key("queue.*"));
    String id = key.getAwsAccessKeyId();

    for (String secret : List.of(KeyText.hash(key.getKey()), id)) {
      assertForbidden(new SqsSigner(server, id, secret).json("SendMessage", message), MISMATCH);
    }

    assertThat(queue.items()).isEmpty();
    assertThat(listed(key).hasLastUsedAt()).isFalse();
    assertOk(signer(key).json("SendMessage", message));
    assertThat(listed(key).hasLastUsedAt()).isTrue();
  }

  private APIKeyMetadata listed(APIKeyCreateResponse key) {
    APIKeysListRequest.Builder request = APIKeysListRequest.newBuilder().setPivot(key.getId());
    return server.api().ok(Call.APIKEYS_LIST, request).getItems(0);
  }

  /// A reader of the database can compute such ids. The responses must not show whether the
  /// encrypted text looks like a key.
  @Test
  void rejectsAnIdForgedFromTheKeyHashLikeAnUnknownKey() {
    APIKeyCreateResponse key = create(key("queue.*"));
    String wellFormed = "qtr-live-" + "A".repeat(43);
    Answer unknown = SqsSigner.of(server, wellFormed).json("SendMessage", message);
    assertForbidden(unknown, UNKNOWN_ID);

    for (String secret : List.of(wellFormed, "?".repeat(52), create(key("*")).getKey())) {
      Answer answer =
          new SqsSigner(server, idFor(secret, key), secret).json("SendMessage", message);

      assertForbidden(answer, UNKNOWN_ID);
      assertThat(answer.text()).isEqualTo(unknown.text());
    }
    assertThat(idFor(key.getKey(), key)).isEqualTo(key.getAwsAccessKeyId());
    assertThat(queue.items()).isEmpty();
  }

  /// Returns an id with the locator of `key` that decrypts to `secret`.
  private static String idFor(String secret, APIKeyCreateResponse key) {
    byte[] bytes = new Base32().decode(key.getAwsAccessKeyId().substring(3));
    for (int i = 0; i < secret.length(); i++) {
      bytes[10 + i] ^= (byte) (key.getKey().charAt(i) ^ secret.charAt(i));
    }
    return "QTR" + new Base32().encodeAsString(bytes).replace("=", "");
  }

  @Test
  void rejectsARequestWithoutASignature() {
    String[] target = {"X-Amz-Target", "AmazonSQS.SendMessage"};
    String bearer = "Bearer " + create(key("queue.*")).getKey();

    assertForbidden(post(message, target), "MissingAuthenticationToken");
    assertForbidden(post("{}", target[0], "AmazonSQS.ListQueues"), "MissingAuthenticationToken");
    assertThat(post(message, target[0], target[1], "Authorization", bearer).text())
        .contains("IncompleteSignature");
    assertThat(queue.items()).isEmpty();
  }

  @Test
  void rejectsAnExpiredKey() {
    Answer answer = signer(create(key("queue.*").setExpiresIn("1us"))).json("SendMessage", message);

    assertForbidden(answer, UNKNOWN_ID);
    assertThat(answer.text()).contains("expired");
  }

  @Test
  void rejectsADeletedKeyAndEndsItsLongPoll() {
    APIKeyCreateResponse key = create(key("queue.*"));
    CompletableFuture<Answer> poll =
        signer(key).jsonLater("ReceiveMessage", "{" + url + ",'WaitTimeSeconds':20}");
    queue.awaitWaiting(1);

    server.api().ok(Call.APIKEYS_DELETE, APIKeysDeleteRequest.newBuilder().setId(key.getId()));

    assertForbidden(ApiClient.join(poll), UNKNOWN_ID);
    assertForbidden(signer(key).json("SendMessage", message), UNKNOWN_ID);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          SendMessage                  | queue.produce  | 'MessageBody':'a'
          SendMessageBatch             | queue.produce  | 'Entries':[{'Id':'1','MessageBody':'a'}]
          ReceiveMessage               | queue.lease    | 'WaitTimeSeconds':0
          DeleteMessage                | queue.complete | <handle>
          DeleteMessageBatch           | queue.complete | 'Entries':[{'Id':'1',<handle>}]
          ChangeMessageVisibility      | queue.complete | <handle>,'VisibilityTimeout':0
          ChangeMessageVisibilityBatch | queue.complete | 'Entries':[{'Id':'1',<handle>,'VisibilityTimeout':9}]
          SetQueueAttributes           | queue.update   | 'Attributes':{'DelaySeconds':'1'}
          TagQueue                     | queue.update   | 'Tags':{'a':'b'}
          UntagQueue                   | queue.update   | 'TagKeys':['a']
          AddPermission                | queue.update   | 'Label':'a','Actions':['*'],'AWSAccountIds':['1']
          PurgeQueue                   | queue.clear    | 'Unused':0
          DeleteQueue                  | queue.delete   | 'Unused':0
          CreateQueue                  | queue.create   | 'QueueName':'<new>'
          """)
  void needsExactlyThePermissionOfTheAction(String action, String permission, String parameters)
      throws IOException {
    queue.produce("a");
    Answer received = signer("queue.lease").json("ReceiveMessage", "{" + url + "}");
    String handle =
        new ObjectMapper().readTree(received.body()).findValue("ReceiptHandle").asText();
    String json =
        ("{" + url + "," + parameters + "}")
            .replace("<handle>", "'ReceiptHandle':'" + handle + "'")
            .replace("<new>", TestServer.freshName());
    String[] others =
        QUEUE_PERMISSIONS.stream().filter(one -> !one.equals(permission)).toArray(String[]::new);

    Answer denied = signer(others).json(action, json);
    Answer elsewhere = signer(create(key(permission).addQueues("other"))).json(action, json);
    Answer allowed = signer(permission).json(action, json);

    assertForbidden(denied, "AccessDenied");
    assertThat(denied.text()).contains(permission);
    assertForbidden(elsewhere, "AccessDenied");
    assertOk(allowed);
    assertThat(allowed.text()).doesNotContain("SenderFault");
  }

  @ParameterizedTest
  @CsvSource({"GetQueueUrl", "GetQueueAttributes", "ListQueueTags", "CreateQueue"})
  void describesAQueueToAKeyWithAnyPermissionOnIt(String action) {
    String json = "{%s,'QueueName':'%s','AttributeNames':['All']}".formatted(url, queue.name());

    for (String permission : QUEUE_PERMISSIONS) {
      assertOk(signer(create(key(permission).addQueues(queue.name()))).json(action, json));
    }
    assertForbidden(
        signer(create(key("queue.*").addQueues("other"))).json(action, json), "AccessDenied");
    assertForbidden(signer("system.health").json(action, json), "AccessDenied");
  }

  @Test
  void listsOnlyTheQueuesOnWhichTheKeyHasAPermission() {
    String hidden = server.queue().name();
    SqsSigner producer = signer(create(key("queue.produce").addQueues(queue.name())));

    assertThat(producer.json("ListQueues", "{}").text())
        .contains(queue.name())
        .doesNotContain(hidden);
    assertThat(signer("system.health").json("ListQueues", "{}").text()).isEqualTo("{}");
  }

  @Test
  void createsAQueueInTheNamespaceOfTheKey() {
    server.api().ok(Call.NAMESPACES_CREATE, NamespaceInfo.newBuilder().setName("shop"));
    SqsSigner scoped = signer(create(key("queue.*").setNamespaceScope("shop")));
    String name = TestServer.freshName();

    assertOk(scoped.json("CreateQueue", "{'QueueName':'" + name + "'}"));

    QueuesInfoRequest.Builder info = QueuesInfoRequest.newBuilder().setQueueName(name);
    assertThat(server.api().ok(Call.QUEUES_INFO, info).getNamespace()).isEqualTo("shop");
    assertForbidden(scoped.json("SendMessage", message), "AccessDenied");
    assertThat(scoped.json("ListQueues", "{}").text()).contains(name).doesNotContain(queue.name());
  }

  @Test
  void logsNeitherKeysNorIds() {
    APIKeyCreateResponse key = create(key("queue.create"));
    String id = key.getAwsAccessKeyId();
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    Level level = root.getLevel();
    root.setLevel(Level.INFO);
    root.addAppender(log);
    try {
      assertOk(signer(key).json("CreateQueue", "{'QueueName':'" + TestServer.freshName() + "'}"));
      awaitLogged(log, "we calculated", new SqsSigner(server, id, "wrong"), "/");
      awaitLogged(log, "keys aws", new SqsSigner(server, key.getKey(), id), "/");
      awaitLogged(log, "QTR...", signer(key), "/000000000000/" + id);
    } finally {
      root.detachAppender(log);
      root.setLevel(level);
    }

    assertThat(text(log))
        .contains(key.getPrefix())
        .doesNotContain(key.getKey(), KeyText.hash(key.getKey()), id.substring(0, 30));
  }

  /// Repeats a rejected request until it is logged, because the audit log limits its rate.
  private static void awaitLogged(
      ListAppender<ILoggingEvent> log, String expected, SqsSigner signer, String path) {
    await()
        .atMost(PATIENCE)
        .until(() -> {
          Answer answer = signer.form(path, "Action=PurgeQueue&QueueUrl=other");
          return answer.status() == 403 && text(log).contains(expected);
        });
  }

  private static String text(ListAppender<ILoggingEvent> log) {
    return log.list.stream()
        .map(event -> event.getFormattedMessage() + event.getKeyValuePairs())
        .toList()
        .toString();
  }

  @Test
  void countsBadSignaturesButServesThemOnAnOpenNode() {
    try (TestServer open =
        TestServer.onStorages(List.of("--storage=memory", "--access-mode=open"))) {
      String send = "{'QueueUrl':'" + open.queue().name() + "','MessageBody':'a'}";
      String key = open.api().ok(Call.APIKEYS_CREATE, key("queue.produce")).getKey();
      String id = AwsAccessKeyId.of(key).text();

      assertOk(new SqsSigner(open, id, key).json("SendMessage", send));
      assertOk(new SqsSigner(open, id, "wrong").json("SendMessage", send));
      assertOk(new SqsSigner(open, "any", "thing").json("SendMessage", send));

      assertThat(open.api().get("/metrics").text())
          .contains(
              "access_refusals_total{enforced=\"false\",reason=\"key\"} 1.0",
              "access_refusals_total{enforced=\"false\",reason=\"format\"} 1.0")
          .doesNotContain("enforced=\"true\"");
    }
  }
}
