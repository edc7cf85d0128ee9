package io.querator.client.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.QueueRedriveRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AddedFieldsTest {
  private final AddedFields added = new AddedFields(QueueProduceItem.ALIAS_FIELD_NUMBER);

  @Test
  void findsAnAddedFieldAtAnyDepth() {
    var produce =
        QueueProduceRequest.newBuilder().addItems(QueueProduceItem.newBuilder().setUniqueKey("k"));
    assertThat(added.usedBy(produce.build())).isEmpty();

    produce.addItems(QueueProduceItem.newBuilder().setAlias("a"));

    assertThat(added.usedBy(produce.build())).contains("alias");
  }

  @Test
  void countsAnExplicitDefaultValue() {
    assertThat(added.usedBy(QueueRedriveRequest.newBuilder().setResume(false).build()))
        .contains("resume");
  }

  @ParameterizedTest
  @CsvSource({"v0.2,false", "v0.3,true", "v0.8,true", "v0.9,true", "v0.10,false", "v1.0,false"})
  void knowsEveryContentTypeUpToItsOwn(String version, boolean known) {
    assertThat(AddedFields.isContentType("application/vnd.querator." + version + "+protobuf"))
        .isEqualTo(known);
  }
}
