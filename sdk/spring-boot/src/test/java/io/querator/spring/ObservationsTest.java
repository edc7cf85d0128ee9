package io.querator.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.querator.client.work.FakeQueue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ObservationsTest {
  @Test
  void reportsNoPasswordThatAnExceptionQuotes() {
    List<String> errors = new ArrayList<>();
    ObservationRegistry registry = ObservationRegistry.create();
    registry
        .observationConfig()
        .observationHandler(
            new ObservationHandler<>() {
              @Override
              public boolean supportsContext(Observation.Context context) {
                return true;
              }

              @Override
              public void onError(Observation.Context context) {
                errors.add(String.valueOf(context.getError()));
              }
            });
    Observations observations = new Observations(registry);

    FakeQueue.runItem(
        item ->
            observations.around(
                item,
                () -> {
                  throw new IOException("jdbc:none:shop?password=hunter2");
                }),
        new byte[0]);

    assertThat(errors).singleElement().asString().endsWith("password=***");
  }
}
