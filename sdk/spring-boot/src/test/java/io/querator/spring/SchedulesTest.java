package io.querator.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.Call;
import io.querator.client.message.Schedule;
import io.querator.client.work.FakeNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

final class SchedulesTest {
  static class Sweeper {
    @OnJob(value = "sweep", cron = "${cron:}", every = "${every:}", zone = "${zone:Europe/Berlin}")
    void sweep() {}
  }

  private final ApplicationContextRunner application =
      Applications.FAKED.withUserConfiguration(Sweeper.class);

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          cron=0 0 3 * * *            | 0 3 * * *
          cron=0 0/15 9-17 ? * MON-FRI | 0/15 9-17 * * 1,2,3,4,5
          cron=0 0 0 * * */2          | 0 0 * * 0,1,3,5
          cron=0 0 0 L JUL ?          | 0 0 L JUL *
          cron=0 0 13 * fri           | 0 0 13 * fri
          cron=@daily                 | @daily
          cron=*/10 * * * * *         | 10s
          every=PT30S                 | 30s
          """)
  void declaresTheEquivalent(String property, String expected) {
    application
        .withPropertyValues(property)
        .run(context -> {
          Schedule schedule =
              context.getBean(FakeNode.class).requests(Call.SCHEDULES_PUT).getFirst();

          assertThat(schedule.getCron() + schedule.getEvery()).isEqualTo(expected);
          if (schedule.getEvery().isEmpty()) {
            assertThat(schedule.getTimeZone()).isEqualTo("Europe/Berlin");
          }
        });
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          cron=30 0 3 * * *, its second must be 0
          cron=*/7 * * * * *, its second must be 0
          cron=0 0 0 13 * FRI, either day field
          cron=0 0 0 1W * *, not supported
          cron=0 0 0 ? * 5#2, not supported
          cron=0 0 0 30 2 *, never runs
          cron=0 0 25 * * *, 25
          every=soon, soon
          zone=Mars/Olympus, Mars/Olympus
          """)
  void refusesWhatHasNoEquivalent(String property, String reason) {
    application
        .withPropertyValues(property)
        .run(context ->
            assertThat(context).getFailure().hasMessageContainingAll("Sweeper.sweep", reason));
  }

  @Test
  void declaresNothingForADash() {
    application
        .withPropertyValues("cron=-")
        .run(context ->
            assertThat(context.getBean(FakeNode.class).requests(Call.SCHEDULES_PUT)).isEmpty());
  }
}
