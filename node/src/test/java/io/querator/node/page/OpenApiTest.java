package io.querator.node.page;

import static io.querator.node.api.ApiDescription.API;
import static io.querator.node.api.ApiDescription.resolve;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.querator.api.codec.ListGate;
import io.querator.api.codec.MessageCodec;
import io.querator.api.field.QueueFlows;
import io.querator.api.item.CancelHandler;
import io.querator.api.push.PushChecks;
import io.querator.api.work.LeaseHandler;
import io.querator.client.Call;
import io.querator.client.Limits;
import io.querator.client.RefusalCode;
import io.querator.client.ReplyCode;
import io.querator.client.message.QueratorProto;
import io.querator.client.message.Reply;
import io.querator.client.push.PushUrl;
import io.querator.node.api.Documented;
import io.querator.storage.state.cancel.Cancellation;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The description of the API says what the table of calls and the messages say, no more and no
/// less.
@Tag("slow")
class OpenApiTest {
  private static final String JSON = "application/json";
  private static final String PROTOBUF = "application/protobuf";

  static Stream<Call<?, ?>> calls() {
    return Call.all().stream();
  }

  static Stream<Descriptor> messages() {
    return QueratorProto.getDescriptor().getMessageTypes().stream();
  }

  @Test
  void explainsEveryReasonAndNoOther() {
    List<String> explained = new ArrayList<>();
    API.at("/components/x-reasons").fieldNames().forEachRemaining(explained::add);

    assertThat(explained)
        .containsExactlyElementsOf(Stream.of(RefusalCode.values()).map(RefusalCode::text).toList());
  }

  @Test
  void hasEveryCallAndNoOther() {
    List<String> posts = new ArrayList<>();
    fields(
        API.path("paths"),
        (path, item) -> {
          if (item.has("post")) {
            posts.add(path);
          } else {
            assertThat(names(item)).as(path).containsExactly("get");
          }
        });

    assertThat(posts)
        .containsExactlyElementsOf(
            Stream.concat(calls().map(Call::path), Stream.of("/v1/events/{queue_name}")).toList());
  }

  @Test
  void hasThePages() {
    List<String> gets = new ArrayList<>();
    fields(
        API.path("paths"),
        (path, item) -> {
          if (item.has("get")) {
            gets.add(path);
          }
        });

    assertThat(gets)
        .containsExactly(
            "/v1/backlog/{queue_name}",
            "/",
            "/cluster",
            "/health",
            "/health/live",
            "/health/ready",
            "/metrics",
            OpenApi.PATH);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/health", "/health/live", "/health/ready"})
  void saysThatAProbeCanFail(String path) {
    assertThat(names(API.path("paths").path(path).at("/get/responses")))
        .containsExactly("200", "503", "default");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Node", "Owner", "Next-Key", "Warning"})
  void explainsTheResponseHeader(String name) {
    assertThat(API.at("/info/description").asText()).contains("`Querator-" + name + "`");
  }

  @ParameterizedTest
  @MethodSource("calls")
  void namesTheMessagesAndTheBodyLimitOf(Call<?, ?> call) {
    JsonNode post = post(call);
    JsonNode answer = resolve(post.path("responses").path("200"));

    assertContent(post.path("requestBody").path("content"), call.request());
    assertContent(answer.path("content"), call.answer());
    assertThat(post.path("x-body-max-bytes").asInt()).isEqualTo(call.bodyLimit().bytes());
    assertThat(post.path("x-body-max-text").asText()).isEqualTo(call.bodyLimit().text());
  }

  private static void assertContent(JsonNode content, Message message) {
    Descriptor type = message.getDescriptorForType();
    assertThat(names(content)).containsExactly(JSON, PROTOBUF);
    assertThat(content.path(JSON).path("schema").path("$ref").asText())
        .isEqualTo("#/components/schemas/" + type.getName());
    assertThat(content.path(PROTOBUF).path("x-protobuf-message").asText())
        .isEqualTo(type.getFullName());
  }

  @Test
  void hasEveryMessageAndNoOther() {
    Map<String, String> described = new TreeMap<>();
    fields(
        schemas(),
        (name, schema) -> {
          if (schema.has("x-protobuf-message")) {
            described.put(name, schema.path("x-protobuf-message").asText());
          }
        });

    assertThat(described)
        .isEqualTo(messages().collect(toMap(Descriptor::getName, Descriptor::getFullName)));
  }

  @ParameterizedTest
  @MethodSource("messages")
  void hasEveryFieldAndNoOtherOf(Descriptor message) {
    JsonNode schema = schemas().path(message.getName());
    Map<String, String> described = new LinkedHashMap<>();
    fields(schema.path("properties"), (name, field) -> described.put(name, describe(field)));

    Map<String, String> expected = new LinkedHashMap<>();
    message.getFields().stream()
        .sorted((a, b) -> Integer.compare(a.getNumber(), b.getNumber()))
        .forEach(field -> expected.put(field.getJsonName(), describe(field)));
    assertThat(described).isEqualTo(expected);
    assertThat(described.keySet()).containsExactlyElementsOf(expected.keySet());
    assertThat(described.keySet())
        .containsAll(schema.path("required").valueStream().map(JsonNode::asText).toList());
  }

  @ParameterizedTest
  @MethodSource("calls")
  void allowsFurtherFieldsOnlyInTheResponseOf(Call<?, ?> call) {
    assertOpen(schemas().path(call.answer().getDescriptorForType().getName()));
    String request = call.request().getDescriptorForType().getName();
    if (request.endsWith("Request")) {
      assertThat(schemas().path(request).path("additionalProperties")).hasToString("false");
    }
  }

  private static void assertOpen(JsonNode schema) {
    assertThat(schema.path("additionalProperties")).hasToString("true");
    schema.findParents("$ref").forEach(field -> assertOpen(resolve(field)));
  }

  @Test
  void hasWhatGeneratorsOfClientsNeed() {
    assertThat(API.path("paths").findValues("responses"))
        .allSatisfy(responses ->
            assertThat(names(resolve(responses.path("default")).path("content")))
                .containsExactly(JSON));
    assertThat(API.at("/components/securitySchemes/ApiKey/scheme").asText()).isEqualTo("bearer");
    assertThat(API.path("security")).hasToString("[{\"ApiKey\":[]},{}]");
    assertThat(QueratorProto.getDescriptor().getOptions().getGoPackage()).isNotEmpty();
  }

  private static String describe(JsonNode field) {
    boolean list = field.path("type").asText().equals("array");
    JsonNode type = list ? field.path("items") : field;
    return field.path("x-protobuf-name").asText()
        + " "
        + field.path("x-protobuf-number").asInt()
        + " "
        + field.path("x-protobuf-type").asText()
        + ", "
        + (list ? "list of " : "")
        + jsonType(type);
  }

  private static String jsonType(JsonNode type) {
    if (type.has("$ref")) {
      return type.path("$ref").asText().replace("#/components/schemas/", "");
    }
    return switch (type.path("type").asText() + " " + type.path("format").asText()) {
      case "string ", "string go-duration", "string ksuid" ->
          type.path("contentEncoding").asText("text");
      case "string date-time" -> "timestamp";
      case "integer int32" -> "int32";
      case "number double" -> "double";
      case " " -> "any value";
      case "boolean " -> "bool";
      case "object " -> "map of " + type.path("additionalProperties").path("type").asText();
      default -> "unknown: " + type;
    };
  }

  private static String describe(FieldDescriptor field) {
    String protobuf;
    String json;
    if (field.isMapField()) {
      protobuf = "map<string, string>";
      json = "map of string";
    } else {
      protobuf = (field.isRepeated() ? "repeated " : "") + typeName(field);
      json = (field.isRepeated() ? "list of " : "") + jsonType(field);
    }
    return field.getName() + " " + field.getNumber() + " " + protobuf + ", " + json;
  }

  private static String typeName(FieldDescriptor field) {
    return field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
        ? field.getMessageType().getFullName()
        : field.toProto().getType().name().replace("TYPE_", "").toLowerCase(Locale.ROOT);
  }

  private static String jsonType(FieldDescriptor field) {
    return switch (field.getType()) {
      case STRING -> field.getName().equals("json") ? "any value" : "text";
      case BYTES -> "base64";
      case INT32 -> "int32";
      case DOUBLE -> "double";
      case BOOL -> "bool";
      case MESSAGE -> {
        String name = field.getMessageType().getName();
        yield name.equals("Timestamp") ? "timestamp" : name;
      }
      default -> throw new IllegalStateException("no JSON for " + field);
    };
  }

  @Test
  void hasTheLimitsOfTheCode() {
    Map<String, Integer> limits = new TreeMap<>();
    fields(
        schemas(),
        (message, schema) ->
            fields(
                schema.path("properties"),
                (name, field) -> {
                  for (String limit : List.of("x-max-bytes", "maximum", "maxItems")) {
                    if (field.has(limit)) {
                      limits.put(message + "." + name, field.path(limit).asInt());
                    }
                  }
                }));

    limits.keySet().removeIf(key -> key.endsWith(".queue_name") && !key.startsWith("QueueInfo"));
    assertThat(limits)
        .isEqualTo(
            Map.ofEntries(
                Map.entry("StorageItemsSearchRequest.schedule", Limits.SCHEDULE_NAME_BYTES_MAX),
                Map.entry("FailureHandler.kind", Limits.HANDLED_KIND_BYTES_MAX),
                Map.entry("FailureHandler.handler", Limits.HANDLER_KIND_BYTES_MAX),
                Map.entry("QueueInfo.failure_handlers", Limits.FAILURE_HANDLERS_MAX),
                Map.entry("QueuesPutRequest.failure_handlers", Limits.FAILURE_HANDLERS_MAX),
                Map.entry("QueueProduceRequest.items", Limits.PRODUCE_ITEMS_MAX),
                Map.entry("QueueProduceRequest.idempotency_key", Limits.IDEMPOTENCY_KEY_BYTES_MAX),
                Map.entry("QueueLeaseRequest.batch_size", Limits.LEASE_ITEMS_MAX),
                Map.entry("QueueLeaseRequest.client_id", LeaseHandler.CLIENT_ID_BYTES_MAX),
                Map.entry("QueueLeaseResponse.items", Limits.LEASE_ITEMS_MAX),
                Map.entry("QueueCompleteRequest.ids", Limits.COMPLETE_ITEMS_MAX),
                Map.entry("QueueRetryRequest.items", Limits.COMPLETE_ITEMS_MAX),
                Map.entry("QueueExtendRequest.ids", Limits.COMPLETE_ITEMS_MAX),
                Map.entry("QueueExtendResponse.items", Limits.COMPLETE_ITEMS_MAX),
                Map.entry("QueueReleaseRequest.ids", Limits.COMPLETE_ITEMS_MAX),
                Map.entry("QueueNextRequest.ids", Limits.COMPLETE_ITEMS_MAX),
                Map.entry("QueueNextRequest.failed", Limits.COMPLETE_ITEMS_MAX),
                Map.entry("QueueNextRequest.batch_size", Limits.LEASE_ITEMS_MAX),
                Map.entry("QueueNextRequest.client_id", LeaseHandler.CLIENT_ID_BYTES_MAX),
                Map.entry("QueueProduceItem.attributes", Limits.ITEM_ATTRIBUTES_MAX),
                Map.entry("QueueLeaseItem.attributes", Limits.ITEM_ATTRIBUTES_MAX),
                Map.entry("StorageItem.attributes", Limits.ITEM_ATTRIBUTES_MAX),
                Map.entry("QueueProduceItem.trace_header", Limits.ITEM_TRACE_HEADER_BYTES_MAX),
                Map.entry("QueueCompleteRequest.done", Limits.COMPLETE_ITEMS_MAX),
                Map.entry("QueueNextRequest.done", Limits.COMPLETE_ITEMS_MAX),
                Map.entry("QueueExtendRequest.progress", Limits.PROGRESS_BYTES_MAX),
                Map.entry("QueueDone.result", Limits.RESULT_BYTES_MAX),
                Map.entry("QueueDone.then", Limits.FOLLOW_UPS_MAX),
                Map.entry("QueueSplitRequest.parts", Limits.FOLLOW_UPS_MAX),
                Map.entry("QueueSplitRequest.memo", Limits.MEMO_BYTES_MAX),
                Map.entry("Subscription.to", Limits.QUEUE_NAME_BYTES_MAX),
                Map.entry("Subscription.name", Limits.QUEUE_NAME_BYTES_MAX),
                Map.entry("QueueRedriveRequest.rerun_step", 256),
                Map.entry("QueuePartsRequest.limit", 1_000),
                Map.entry("QueueCancelRequest.ids", Cancellation.IDS_MAX),
                Map.entry("QueueCheckpointBatchRequest.items", Limits.CHECKPOINT_BATCH_MAX),
                Map.entry("QueueCancelRequest.reason", CancelHandler.REASON_BYTES_MAX),
                Map.entry("Push.url", PushUrl.BYTES_MAX),
                Map.entry("Push.prefixes", PushChecks.PREFIXES_MAX),
                Map.entry("Push.secrets", PushChecks.SECRETS_MAX),
                Map.entry("Push.in_flight", PushChecks.IN_FLIGHT_MAX),
                Map.entry("QueuePauseRequest.note", Limits.PAUSE_NOTE_BYTES_MAX),
                Map.entry("QueueRedriveRequest.kind", Limits.REDRIVE_TEXT_BYTES_MAX),
                Map.entry("QueueRedriveRequest.reference", Limits.REDRIVE_TEXT_BYTES_MAX),
                Map.entry("QueueRedriveRequest.error", Limits.REDRIVE_TEXT_BYTES_MAX),
                Map.entry("QueueRedriveRequest.ids", Limits.SELECTED_ITEMS_MAX),
                Map.entry("StorageItemsRunRequest.ids", Limits.SELECTED_ITEMS_MAX),
                Map.entry("QueueFailuresRequest.sample", Limits.FAILURES_SAMPLE_MAX),
                Map.entry("QueueFailuresRequest.limit", Limits.FAILURES_ITEMS_MAX),
                Map.entry("QueueInfo.retry_factor", (int) Limits.RETRY_FACTOR_MAX),
                Map.entry("QueueFlow.rate", (int) QueueFlows.RATE_MAX),
                Map.entry("QueueFlow.group_batch", Limits.LEASE_ITEMS_MAX),
                Map.entry("QueueFlow.tenants", QueueFlows.TENANTS_MAX),
                Map.entry("QueueTenant.rate", (int) QueueFlows.RATE_MAX),
                Map.entry("QueueTenant.weight", (int) QueueFlows.WEIGHT_MAX),
                Map.entry("QueueStatsResponse.logicalQueues", 1),
                Map.entry("QueueInfo.queue_name", Limits.QUEUE_NAME_BYTES_MAX),
                Map.entry("QueueInfo.dead_queue", Limits.DEAD_QUEUE_BYTES_MAX),
                Map.entry("QueueInfo.reference", Limits.QUEUE_REFERENCE_BYTES_MAX),
                Map.entry("QueueInfo.lease_timeout", Limits.QUEUE_TIMEOUT_TEXT_BYTES_MAX),
                Map.entry("QueueInfo.expire_timeout", Limits.QUEUE_TIMEOUT_TEXT_BYTES_MAX),
                Map.entry("StorageBackendsUpdateRequest.affinity", Limits.AFFINITY_MAX),
                Map.entry("QueueInfo.max_attempts", Limits.QUEUE_MAX_ATTEMPTS_MAX),
                Map.entry("QueueProduceItem.priority", Limits.PRIORITY_LAST),
                Map.entry("QueueLeaseItem.priority", Limits.PRIORITY_LAST),
                Map.entry("StorageItem.priority", Limits.PRIORITY_LAST),
                Map.entry("QueueInfo.namespace", Limits.NAMESPACE_BYTES_MAX),
                Map.entry("QueuesListRequest.limit", Limits.QUEUES_LIST_LIMIT_MAX),
                Map.entry("QueuesOverviewRequest.limit", Limits.QUEUES_LIST_LIMIT_MAX)));
  }

  @ParameterizedTest
  @MethodSource("calls")
  void showsValidExamplesOf(Call<?, ?> call) {
    JsonNode post = post(call);
    JsonNode answer = resolve(post.path("responses").path("200"));

    assertExamples(post.path("requestBody").path("content").path(JSON), call.request());
    assertExamples(answer.path("content").path(JSON), call.answer());
  }

  private static void assertExamples(JsonNode content, Message type) {
    assertThat(content.path("examples")).isNotEmpty();
    for (JsonNode example : content.path("examples")) {
      byte[] json = example.path("value").toString().getBytes(StandardCharsets.UTF_8);
      Message message =
          MessageCodec.of(type).decodeJson(json, json.length, ListGate.upTo(1_000)).message();
      if (!type.getDescriptorForType().getFields().isEmpty()) {
        assertThat(message).isNotEqualTo(type);
      }
    }
  }

  @Test
  void showsTheRequestOfTheFrontPage() {
    assertThat(
            post(Call.QUEUE_PRODUCE)
                .at("/requestBody/content/application~1json/examples/front-page/value")
                .toString())
        .isEqualTo(
            """
            {"queue_name":"email-queue","items":[{"kind":"welcome-email","reference":"user-123","json":{"email":"user@example.com"}}]}\
            """);
  }

  @ParameterizedTest
  @MethodSource("calls")
  void hasOneSuccessAndTheErrorsOf(Call<?, ?> call) {
    assertThat(names(post(call).path("responses"))).containsExactly("200", "default");
    for (Documented message : Documented.of(API, call.path())) {
      assertThat(ReplyCode.of(message.code())).as(message.text()).isPresent();
    }
  }

  @Test
  void showsErrorsAsTheyAre() throws InvalidProtocolBufferException {
    Map<Integer, String> texts = new HashMap<>();
    JsonNode error = API.at("/components/responses/Error");
    for (JsonNode example : error.at("/content/application~1json/examples")) {
      Reply.Builder reply = Reply.newBuilder();
      JsonFormat.parser().merge(example.path("value").toString(), reply);
      texts.put(reply.getCode(), reply.getCodeText());
      assertThat(error.path("description").asText()).contains("* " + reply.getCode() + ": ");
    }

    assertThat(texts)
        .isEqualTo(
            Stream.of(ReplyCode.values())
                .filter(code -> code != ReplyCode.OK)
                .collect(toMap(ReplyCode::code, ReplyCode::text)));
  }

  @Test
  void refersOnlyToWhatThereIs() {
    List<String> broken =
        API.findValuesAsText("$ref").stream()
            .distinct()
            .filter(ref -> API.at(ref.substring(1)).isMissingNode())
            .toList();

    assertThat(broken).isEmpty();
  }

  private static JsonNode post(Call<?, ?> call) {
    return API.path("paths").path(call.path()).path("post");
  }

  private static JsonNode schemas() {
    return API.path("components").path("schemas");
  }

  private static List<String> names(JsonNode object) {
    List<String> names = new ArrayList<>();
    object.fieldNames().forEachRemaining(names::add);
    return names;
  }

  private static void fields(JsonNode object, BiConsumer<String, JsonNode> consumer) {
    object.properties().forEach(entry -> consumer.accept(entry.getKey(), entry.getValue()));
  }
}
