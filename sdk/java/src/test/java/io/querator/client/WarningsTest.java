package io.querator.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class WarningsTest {
  @Test
  void findsTheWarningsOfEveryCallThatHasThem() {
    List<Call<?, ?>> checked = new ArrayList<>();
    for (Call<?, ?> call : Call.all()) {
      FieldDescriptor field = call.answer().getDescriptorForType().findFieldByName("warnings");
      if (field != null) {
        Message answer = call.answer().toBuilder().addRepeatedField(field, "careful").build();

        assertThat(Warnings.in(answer)).as(call.path()).containsExactly("careful");
        checked.add(call);
      }
    }

    assertThat(checked).contains(Call.QUEUE_REDRIVE, Call.PUSH_PUT);
  }
}
