package io.querator.client.internal.values;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import io.querator.client.work.Retired;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// The shortcut must give what Jackson would read back, or leave the value to Jackson.
final class PlainRecordsTest {
  enum Size {
    SMALL
  }

  enum Blurred {
    A,
    B;

    @JsonValue
    String text() {
      return "same";
    }
  }

  @Retired("old")
  @JsonIgnoreProperties(ignoreUnknown = true)
  record Order(
      @JsonProperty("order_id") @JsonAlias("no") int id,
      Set<Size> sizes,
      Map<String, Object> tags) {}

  record ReadOnly(@JsonProperty(access = JsonProperty.Access.READ_ONLY) int id) {}

  record Colliding(@JsonAlias("b") int a, int b) {}

  record Formatted(@JsonFormat(pattern = "yyyy-MM") LocalDate day) {}

  record Ambiguous(Blurred value) {}

  @Test
  void copiesRenamedComponentsEnumsAndMaps() {
    Order order = new Order(7, Set.of(Size.SMALL), Map.of("a", "b", "c", 1));

    assertThat(PlainRecords.copy(order)).contains(Json.parse(Json.text(order), Order.class));
  }

  @Test
  void leavesWhatCouldChangeToJackson() {
    assertThat(
            List.of(
                new Order(7, Set.of(Size.SMALL), Map.of("long", 1L)),
                new ReadOnly(1),
                new Colliding(1, 2),
                new Formatted(LocalDate.EPOCH),
                new Ambiguous(Blurred.B)))
        .allSatisfy(value -> assertThat(PlainRecords.copy(value)).isEmpty());
  }
}
