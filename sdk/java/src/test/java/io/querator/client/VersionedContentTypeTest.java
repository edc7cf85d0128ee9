package io.querator.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class VersionedContentTypeTest {
  @AutoClose private final ScriptedNode node = new ScriptedNode();
  @AutoClose private final QueratorClient client = QueratorClient.to(node.uri());

  VersionedContentTypeTest() throws IOException {}

  @Test
  @SuppressWarnings("unchecked") // The client only serializes the request.
  void reportsThatANodeIsTooOldForAnAddedField() throws IOException, DescriptorValidationException {
    String type = "application/vnd.querator.v0.9+protobuf";
    node.refuses(455, "Content-Type header '%s' is invalid".formatted(type));
    var call = (Call<Message, ?>) (Call<?, ?>) Call.QUEUES_LIST;
    Message added = withAddedField();

    QueratorException e =
        catchThrowableOfType(
            QueratorException.class, () -> client.call(call, added, Duration.ofMinutes(1)));

    assertThat(node.received().getFirst().headers()).containsEntry("Content-type", List.of(type));
    assertThat(e).hasMessage("added cannot be used; a node of the cluster is too old");
    assertThat(e.is(RefusalCode.TOO_OLD)).isTrue();
    assertThat(e.outcome()).isEqualTo(Outcome.NOT_EXECUTED);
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
