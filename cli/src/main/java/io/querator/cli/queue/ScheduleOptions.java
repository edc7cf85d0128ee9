package io.querator.cli.queue;

import io.querator.cli.text.UsageException;
import io.querator.client.GoDuration;
import io.querator.client.message.Schedule;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// When a schedule runs.
final class ScheduleOptions {
  @Option(
      names = "--cron",
      paramLabel = "FIELDS",
      description = "minute, hour, day, month and day of the week, such as '30 2 * * *'")
  private String cron = "";

  @Option(
      names = "--every",
      paramLabel = "TIME",
      description = "a fixed interval instead of --cron, such as 5m")
  private @Nullable Duration every;

  @Option(
      names = "--time-zone",
      paramLabel = "ZONE",
      description = "the time zone of --cron, such as Europe/Berlin; default: UTC")
  private String timeZone = "";

  @Option(
      names = "--overlap",
      paramLabel = "RULE",
      description =
          "what to do while an earlier run is not done: skip (the default), queue or allow")
  private String overlap = "";

  @Option(
      names = "--catch-up",
      paramLabel = "TIME",
      description = "how late a run may still start; default: 1h")
  private @Nullable Duration catchUp;

  @Option(
      names = "--jitter",
      paramLabel = "TIME",
      description = "delay each run by a random time up to this")
  private @Nullable Duration jitter;

  @Option(
      names = "--paused",
      description =
          "pause the schedule; --paused=false resumes it; default: keep an existing pause")
  private @Nullable Boolean paused;

  @Option(names = "--note", paramLabel = "TEXT", description = "a note for people")
  private String note = "";

  Schedule.Builder schedule() {
    if (cron.isEmpty() == (every == null)) {
      throw new UsageException("give either --cron, such as '30 2 * * *', or --every, such as 5m");
    }
    Schedule.Builder schedule =
        Schedule.newBuilder()
            .setCron(cron)
            .setEvery(text(every))
            .setTimeZone(timeZone)
            .setOverlap(overlap)
            .setCatchUp(text(catchUp))
            .setJitter(text(jitter))
            .setNote(note);
    return paused == null ? schedule : schedule.setPaused(paused);
  }

  private static String text(@Nullable Duration time) {
    return time == null ? "" : GoDuration.format(time);
  }
}
