package io.querator.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.google.protobuf.Message;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.QueueRedriveRequest;
import io.querator.client.message.Schedule;
import io.querator.client.message.SchedulesListRequest;
import io.querator.client.message.StorageItem;
import io.querator.client.message.StorageItemsImportRequest;
import io.querator.client.message.StorageItemsSearchRequest;
import io.querator.client.release.AddedFields;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class AddedFieldsTest {
  @AutoClose private final ScriptedNode node = new ScriptedNode();
  @AutoClose private final QueratorClient client = QueratorClient.to(node.uri());

  AddedFieldsTest() throws IOException {}

  static Stream<Arguments> requests() {
    var keyed = QueueProduceItem.newBuilder().setUniqueKey("k");
    var produce = QueueProduceRequest.newBuilder().addItems(QueueProduceItem.newBuilder());
    var stored = StorageItem.newBuilder().setUniqueKey("k");
    return Stream.of(
        arguments("unique_key", Call.QUEUE_PRODUCE, produce.addItems(keyed)),
        arguments(
            "unique_key",
            Call.STORAGE_ITEMS_IMPORT,
            StorageItemsImportRequest.newBuilder().addItems(stored)),
        arguments("unique_key", Call.SCHEDULES_PUT, Schedule.newBuilder().setItem(keyed)),
        arguments("ids", Call.QUEUE_REDRIVE, QueueRedriveRequest.newBuilder().addIds("a")),
        arguments(
            "error_match",
            Call.QUEUE_REDRIVE,
            QueueRedriveRequest.newBuilder().setErrorMatch("cause")),
        arguments(
            "cause",
            Call.STORAGE_ITEMS_SEARCH,
            StorageItemsSearchRequest.newBuilder().setCause("")),
        arguments(
            "sort",
            Call.STORAGE_ITEMS_SEARCH,
            StorageItemsSearchRequest.newBuilder().setSort("attempts")),
        arguments(
            "missing", Call.SCHEDULES_LIST, SchedulesListRequest.newBuilder().setMissing(true)));
  }

  @ParameterizedTest
  @MethodSource("requests")
  void reportsThatANodeIsTooOld(String field, Call<Message, ?> call, Message.Builder request) {
    node.refuses(
        455,
        "Content-Type header '%s' is invalid format or unrecognized content type"
            .formatted("application/vnd.querator.v0.3+protobuf"));

    QueratorException e =
        catchThrowableOfType(
            QueratorException.class,
            () -> client.call(call, request.build(), Duration.ofMinutes(1)));

    assertThat(node.received().getFirst().headers())
        .containsEntry("Content-type", List.of("application/vnd.querator.v0.3+protobuf"));
    assertThat(e).hasMessage(field + " cannot be used; a node of the cluster is too old");
    assertThat(e.is(RefusalCode.TOO_OLD)).isTrue();
    assertThat(e.outcome()).isEqualTo(Outcome.NOT_EXECUTED);
  }

  @Test
  void sendsAFieldOfVersion04WithItsOwnContentType() {
    node.refuses(
        455,
        "Content-Type header '%s' is invalid".formatted("application/vnd.querator.v0.4+protobuf"));
    var restart = QueueRedriveRequest.newBuilder().addIds("a").setResume(false).build();

    QueratorException e =
        catchThrowableOfType(QueratorException.class, () -> client.redrive(restart));

    assertThat(node.received().getFirst().headers())
        .containsEntry("Content-type", List.of("application/vnd.querator.v0.4+protobuf"));
    assertThat(e).hasMessage("resume cannot be used; a node of the cluster is too old");
  }

  @Test
  void sendsTheContentTypeOfTheNewestField() {
    String type = "application/vnd.querator.v0.5+protobuf";
    node.refuses(455, "Content-Type header '%s' is invalid".formatted(type));
    var item =
        QueueProduceItem.newBuilder().setUniqueKey("k").setAlias("a").setProtectStarted(true);
    var produce = QueueProduceRequest.newBuilder().addItems(item).build();

    QueratorException e =
        catchThrowableOfType(
            QueratorException.class,
            () -> client.call(Call.QUEUE_PRODUCE, produce, Duration.ofMinutes(1)));

    assertThat(node.received().getFirst().headers()).containsEntry("Content-type", List.of(type));
    assertThat(e).hasMessage("protect_started cannot be used; a node of the cluster is too old");
  }

  @Test
  void letsAnOlderNodeImportAnItemWithAPhase() {
    var listed = StorageItem.newBuilder().setPhase("waiting");

    assertThat(
            AddedFields.newestIn(StorageItemsImportRequest.newBuilder().addItems(listed).build()))
        .isEmpty();
  }

  @Test
  void leavesOutWhatAnOlderNodeMayIgnore() {
    var redrive = QueueRedriveRequest.newBuilder().setErrorMatch("exact").setByCause(true);

    assertThat(AddedFields.V0_3.usedBy(redrive.build())).isEmpty();
    assertThat(AddedFields.V0_3.usedBy(Schedule.newBuilder().setKeepPaused(true).build()))
        .isEmpty();
  }
}
