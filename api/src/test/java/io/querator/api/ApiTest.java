package io.querator.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.querator.client.Call;
import io.querator.client.ReplyCode;
import io.querator.client.message.QueueClearRequest;
import io.querator.client.message.QueueReloadRequest;
import io.querator.client.message.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

final class ApiTest {
  private static final QueueClearRequest CLEAR = QueueClearRequest.getDefaultInstance();

  private final List<ReplyCode> measured = new ArrayList<>();
  private final List<ReplyCode> audited = new ArrayList<>();
  private boolean allNodesAreNew = true;

  private Api api(Runnable servingCheck, CallHandler<QueueClearRequest, Reply> handler) {
    return new Api(
        CallHandlers.builder().on(Call.QUEUE_CLEAR, handler).build(),
        () -> allNodesAreNew,
        new Api.Policy(
            servingCheck,
            1,
            (_, code, _) -> measured.add(code),
            event -> audited.add(event.code())));
  }

  private static Reply clear(Api api) {
    return api.call(Call.QUEUE_CLEAR, CLEAR, RequestContext.of(Caller.ANYONE));
  }

  private static Reply checked(QueueClearRequest request, RequestContext context) {
    context.access().check("_system", request.getQueueName());
    return Refusals.DONE;
  }

  @Test
  void measuresAndAuditsEveryCall() {
    Api api = api(() -> {}, ApiTest::checked);

    clear(api);
    assertThatThrownBy(() ->
            api.call(
                Call.QUEUE_RELOAD,
                QueueReloadRequest.getDefaultInstance(),
                RequestContext.of(Caller.ANYONE)))
        .hasMessage("no such method; /v1/queue.reload");

    assertThat(measured)
        .containsExactly(ReplyCode.OK, ReplyCode.NOT_IMPLEMENTED)
        .isEqualTo(audited);
    assertThat(api.callsInFlight()).isZero();
  }

  @Test
  void refusesCallsWhileTheNodeIsNotServing() {
    Api api =
        api(
            () -> {
              throw Refusals.starting();
            },
            ApiTest::checked);

    assertThatThrownBy(() -> clear(api)).hasMessageStartingWith("service is starting");
  }

  @Test
  void refusesACallBeyondTheBoundWithoutReadingIt() {
    Api api = api(() -> {}, ApiTest::checked);
    Supplier<QueueClearRequest> unread =
        () -> {
          throw new AssertionError("the request was read");
        };

    api.readAndCall(
        Call.QUEUE_CLEAR,
        () -> {
          assertThatThrownBy(
                  () -> api.readAndCall(Call.QUEUE_CLEAR, unread, RequestContext.of(Caller.ANYONE)))
              .hasMessageStartingWith("queue is overloaded");
          return CLEAR;
        },
        RequestContext.of(Caller.ANYONE));

    assertThat(measured).containsExactly(ReplyCode.RETRY_REQUEST, ReplyCode.OK);
  }

  @Test
  void failsAHandlerThatChecksNoPermission() {
    Api api = api(() -> {}, (_, _) -> Refusals.DONE);

    assertThatThrownBy(() -> clear(api)).isInstanceOf(IllegalStateException.class);

    assertThat(measured).containsExactly(ReplyCode.INTERNAL_SERVICE_ERROR);
  }

  @Test
  @SuppressWarnings("unchecked") // The request is refused before its type matters.
  void refusesOnlyAnAddedFieldWhileANodeIsOld() throws IOException, DescriptorValidationException {
    allNodesAreNew = false;
    Api api = api(() -> {}, ApiTest::checked);
    var call = (Call<Message, Reply>) (Call<?, Reply>) Call.QUEUE_CLEAR;
    Message added = withAddedField();

    assertThat(clear(api)).isEqualTo(Refusals.DONE);
    assertThatThrownBy(() -> api.call(call, added, RequestContext.of(Caller.ANYONE)))
        .isInstanceOfSatisfying(
            ReplyException.class, e -> assertThat(e.details()).containsEntry("reason", "too-old"))
        .hasMessageContaining("added cannot be used; a node of the cluster is too old");
  }

  /// A request whose only field has the first number of this release.
  private static Message withAddedField() throws IOException, DescriptorValidationException {
    FileDescriptorProto file =
        TextFormat.parse(
            "message_type { name: 'Request' field { name: 'added' number: 800 type: TYPE_BOOL } }",
            FileDescriptorProto.class);
    Descriptor type =
        FileDescriptor.buildFrom(file, new FileDescriptor[0]).getMessageTypes().getFirst();
    return DynamicMessage.newBuilder(type).setField(type.findFieldByNumber(800), true).build();
  }
}
