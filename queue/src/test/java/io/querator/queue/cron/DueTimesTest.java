package io.querator.queue.cron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.storage.Micros;
import io.querator.storage.state.ScheduleDefinition;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What expressions mean, also where clocks are changed.
final class DueTimesTest {
  private static DueTimes cron(String expression, String zone) {
    return DueTimes.of(new ScheduleDefinition.Timing(expression, Duration.ZERO, zone));
  }

  private static long micros(String time) {
    return Micros.of(OffsetDateTime.parse(time).toInstant());
  }

  /// @param times a moment, and the due times that follow it
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # the calendar
          */20 * * * *     | UTC | 2026-12-31T23:39:59Z 2026-12-31T23:40Z 2027-01-01T00:00Z
          5/30,7 9 * * *   | UTC | 2026-01-01T09:05Z 2026-01-01T09:07Z 2026-01-01T09:35Z 2026-01-02T09:05Z
          0 9-17/8 * * MON-fri | UTC | 2026-01-02T10:00Z 2026-01-02T17:00Z 2026-01-05T09:00Z
          0 0 * * sat-sun  | UTC | 2026-01-01T00:00Z 2026-01-03T00:00Z 2026-01-04T00:00Z 2026-01-10T00:00Z
          0 0 * * 7        | UTC | 2026-01-01T00:00Z 2026-01-04T00:00Z
          @weekly          | UTC | 2026-01-01T00:00Z 2026-01-04T00:00Z
          0 0 31 * *       | UTC | 2026-01-31T00:00Z 2026-03-31T00:00Z 2026-05-31T00:00Z
          0 0 29 feb *     | UTC | 2096-02-29T00:00Z 2104-02-29T00:00Z
          0 0 13 * fri     | UTC | 2026-01-03T00:00Z 2026-01-09T00:00Z 2026-01-13T00:00Z 2026-01-16T00:00Z
          0 0 */2 * fri    | UTC | 2026-01-01T00:00Z 2026-01-09T00:00Z 2026-01-23T00:00Z
          @hourly          | Asia/Kathmandu | 2026-01-01T00:00Z 2026-01-01T06:00+05:45
          0 0 L * *        | UTC | 2028-01-15T00:00Z 2028-01-31T00:00Z 2028-02-29T00:00Z 2028-03-31T00:00Z 2028-04-30T00:00Z
          0 0 15,l jul,feb ? | UTC | 2027-01-01T00:00Z 2027-02-15T00:00Z 2027-02-28T00:00Z 2027-07-15T00:00Z
          0 0 ? * mon      | UTC | 2026-01-01T00:00Z 2026-01-05T00:00Z 2026-01-12T00:00Z
          # named hours in a gap
          */20 2 * * *     | Europe/Berlin | 2026-03-28T02:40+01:00 2026-03-29T03:00+02:00 2026-03-30T02:00+02:00
          30 2 * * *       | Europe/Berlin | 2026-03-28T02:30+01:00 2026-03-29T03:00+02:00 2026-03-30T02:30+02:00
          0,30 2,3 * * *   | America/New_York | 2026-03-08T01:59-05:00 2026-03-08T03:00-04:00 2026-03-08T03:30-04:00
          @daily           | America/Sao_Paulo | 2018-11-03T00:00-03:00 2018-11-04T01:00-02:00 2018-11-05T00:00-02:00
          15 2 * * *       | Australia/Lord_Howe | 2025-10-04T02:15+10:30 2025-10-05T02:30+11:00 2025-10-06T02:15+11:00
          0 12 * * *       | Pacific/Apia | 2011-12-29T12:00-10:00 2011-12-31T00:00+14:00 2011-12-31T12:00+14:00
          # named hours that are repeated
          30 2 * * *       | Europe/Berlin | 2025-10-25T02:30+02:00 2025-10-26T02:30+02:00 2025-10-27T02:30+01:00
          30 2 * * *       | Europe/Berlin | 2025-10-26T02:10+01:00 2025-10-27T02:30+01:00
          0,30 1 * * *     | America/New_York | 2025-11-02T01:00-04:00 2025-11-02T01:30-04:00 2025-11-03T01:00-05:00
          */30 1 * * *     | America/New_York | 2025-11-02T01:30-04:00 2025-11-02T01:00-05:00 2025-11-02T01:30-05:00 2025-11-03T01:00-05:00
          */20 1-3 31 10 * | Europe/Berlin | 2027-10-31T02:40+02:00 2027-10-31T02:00+01:00 2027-10-31T02:20+01:00 2027-10-31T02:40+01:00 2027-10-31T03:00+01:00
          5-59/30 2 * * *  | Europe/Berlin | 2027-10-31T02:35+02:00 2027-10-31T02:05+01:00
          30 23 * * *      | America/Sao_Paulo | 2018-02-17T12:00-02:00 2018-02-17T23:30-02:00 2018-02-18T23:30-03:00
          # any hour
          30 * * * *       | Europe/Berlin | 2026-03-29T01:30+01:00 2026-03-29T03:30+02:00
          0 * * * *        | Europe/Berlin | 2025-10-26T02:00+02:00 2025-10-26T02:00+01:00 2025-10-26T03:00+01:00
          0 */2 * * *      | Africa/Cairo | 2025-04-24T22:00+02:00 2025-04-25T02:00+03:00
          45 * * * *       | Australia/Lord_Howe | 2025-04-06T01:45+11:00 2025-04-06T01:45+10:30
          30 * 17 2 *      | America/Sao_Paulo | 2018-02-17T23:30-02:00 2018-02-17T23:30-03:00 2019-02-17T00:30-03:00
          0 * 29 2 *       | Europe/Berlin | 2020-07-01T00:00+02:00 2024-02-29T00:00+01:00
          """)
  void givesTheseTimes(String expression, String zone, String times) {
    List<Instant> expected =
        Stream.of(times.split(" ", -1)).map(time -> Micros.instant(micros(time))).toList();

    LongStream found =
        LongStream.iterate(Micros.of(expected.getFirst()), cron(expression, zone)::after);

    assertThat(found.limit(expected.size()).mapToObj(Micros::instant)).isEqualTo(expected);
  }

  @Test
  void neitherLosesNorDoublesATimeAtAChangeOfAnyZone() {
    long quarter = Micros.of(Duration.ofMinutes(15));
    for (String zone : ZoneId.getAvailableZoneIds()) {
      ZoneRules rules = ZoneId.of(zone).getRules();
      DueTimes quarters = cron("*/15 * * * *", zone);
      for (String from : List.of("2025-01-01T00:00:00Z", "2025-07-01T00:00:00Z")) {
        ZoneOffsetTransition change = rules.nextTransition(Instant.parse(from));
        if (change != null) {
          long at = Micros.of(change.getInstant());
          DueTimes daily =
              cron(
                  "50 "
                      + change.getDateTimeBefore().plus(change.getDuration().dividedBy(2)).getHour()
                      + " * * *",
                  zone);

          assertThat(LongStream.iterate(at - 10 * quarter, quarters::after).skip(20).findFirst())
              .as(zone)
              .hasValue(at + 10 * quarter);
          assertThat(
                  LongStream.iterate(
                      daily.after(at - 48 * quarter),
                      time -> time < at + 48 * quarter,
                      daily::after))
              .as(zone)
              .hasSize(1);
        }
      }
    }
  }

  @Test
  void countsIntervalsFrom1970InAnyZone() {
    DueTimes times =
        DueTimes.of(new ScheduleDefinition.Timing("", Duration.ofHours(24), "Europe/Berlin"));

    assertThat(times.after(micros("2026-03-29T00:00Z"))).isEqualTo(micros("2026-03-30T00:00Z"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"0 0 30 2 *", "* * 31 4 *"})
  void endsTheSearchForADayThatNeverComes(String expression) {
    assertThat(cron(expression, "Europe/Berlin").after(0)).isEqualTo(DueTimes.NONE);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          0 0 0 * * *   | expected five fields
          @reboot       | expected five fields
          60 * * * *    | the minute must be from 0 to 59
          */0 * * * *   | the minute must have a step from 1 to 60
          */90 * * * *  | the minute must have a step from 1 to 60
          1, * * * *    | the minute must be written like
          0 22-2 * * *  | the hour must have the lower end of a range first
          0 0 0 * *     | the day of the month must be from 1 to 31
          0 0 L-3 * *   | the day of the month cannot be 'L-3'; L only stands for
          0 0 15W * *   | the day of the month cannot be '15W'
          0 0 * * 5L    | the day of the week cannot be '5L'
          0 0 * * fri#2 | the day of the week cannot be 'FRI#2'
          H/15 * * * *  | the minute cannot be 'H/15'
          @every 5m     | @every is not supported; leave out 'cron' and set 'every' to '5m'
          CRON_TZ=Asia/Tokyo 0 9 * * * | a time zone prefix is not supported; set 'time_zone' to 'Asia/Tokyo' and 'cron' to '0 9 * * *'
          TZ=UTC @daily | a time zone prefix is not supported; set 'time_zone' to 'UTC' and 'cron' to '@daily'
          0 0 * mon *   | the month must be from 1 to 12 or one of jan
          0 ? * * *     | the hour cannot be '?'
          """)
  void saysWhatWouldBeRight(String expression, String message) {
    assertThatThrownBy(() -> cron(expression, "UTC"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith(message);
  }
}
