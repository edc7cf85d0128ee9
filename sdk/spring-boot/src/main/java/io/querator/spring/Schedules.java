package io.querator.spring;

import static java.util.Objects.requireNonNullElse;

import io.querator.client.task.ObjectTask;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.util.Assert;

/// Translates the schedule of an [OnJob] method into one that a node understands.
final class Schedules {
  private static final Pattern EVERY_FEW_SECONDS =
      Pattern.compile("(?:\\*|[*0]/(1|2|3|4|5|6|10|12|15|20|30))(?:\\s+[*?]){5}");
  private static final LocalDateTime A_SUNDAY = LocalDateTime.of(2023, 1, 1, 0, 0);

  private Schedules() {}

  static <P, R> ObjectTask<P, R> add(
      ObjectTask<P, R> task, OnJob job, Environment environment, Supplier<P> payload) {
    String cron = environment.resolveRequiredPlaceholders(job.cron()).strip();
    String every = environment.resolveRequiredPlaceholders(job.every()).strip();
    ZoneId zone = ZoneId.of(environment.resolveRequiredPlaceholders(job.zone()));
    Assert.isTrue(cron.isEmpty() || every.isEmpty(), "give either cron or every, but not both");
    if ((cron + every).equals("-")) {
      return task.noCron();
    }
    Matcher seconds = EVERY_FEW_SECONDS.matcher(cron);
    if (seconds.matches()) {
      every = requireNonNullElse(seconds.group(1), "1") + "s";
    }
    if (!every.isEmpty()) {
      return task.every(DurationStyle.detectAndParse(every), payload.get());
    }
    return cron.isEmpty() ? task : task.cron(fiveFields(cron), zone, payload.get());
  }

  private static String fiveFields(String cron) {
    boolean crontab = cron.split("\\s+").length == 5;
    String spring = crontab ? "0 " + cron : cron;
    require(CronExpression.parse(spring).next(A_SUNDAY) != null, cron, "it never runs");
    if (cron.startsWith("@")) {
      return cron;
    }
    String[] fields = spring.toUpperCase(Locale.ROOT).replace('?', '*').split("\\s+");
    require(fields[0].matches("0+"), cron, "its second must be 0; use every for short intervals");
    require(
        !fields[3].matches(".*(W|L-).*") && !fields[5].matches(".*[L#].*"),
        cron,
        "W and # are not supported, and L only as the last day of the month");
    if (crontab) {
      return cron;
    }
    if (!fields[5].equals("*")) {
      require(
          fields[3].startsWith("*"),
          cron,
          "a node would run it when either day field matches; check one of them in the handler");
      fields[5] = weekdays(fields[5]);
    }
    return String.join(" ", List.of(fields).subList(1, fields.length));
  }

  /// Lists the days, because Spring counts a step from Monday, and crontab from Sunday.
  private static String weekdays(String field) {
    CronExpression days = CronExpression.parse("0 0 0 * * " + field);
    return IntStream.range(0, 7)
        .filter(day -> A_SUNDAY.plusDays(day).equals(days.next(A_SUNDAY.plusDays(day - 1))))
        .mapToObj(Integer::toString)
        .collect(Collectors.joining(","));
  }

  private static void require(boolean condition, String cron, String reason) {
    Assert.isTrue(condition, "cannot use the cron expression '" + cron + "': " + reason);
  }
}
