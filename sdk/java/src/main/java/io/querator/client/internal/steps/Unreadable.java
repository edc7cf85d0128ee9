package io.querator.client.internal.steps;

import io.querator.client.internal.base.Endings;
import io.querator.client.internal.base.Log;
import io.querator.client.message.Checkpoint;
import io.querator.client.work.GiveBack;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Gives a job back if this worker cannot read what an earlier attempt has stored, so that the job
/// survives until a rollback or the next deploy. Thread-safe.
///
/// A release stores no reason and renews the job's expiry. The record `querator:unreadable`
/// therefore has the reason and the first time, from which the queue's `expire_timeout` counts.
public final class Unreadable {
  public static final Duration DELAY = Duration.ofSeconds(30);
  static final String NAME = "querator:unreadable";

  private static final int REASON_BYTES_MAX = 2_000;
  public static final String REMEDY =
      "; deploy code that can read it: give a new field a default, read a renamed field under its old name too (@JsonAlias), list a field that no job needs in @Retired, or let a payload have extra fields with @JsonIgnoreProperties(ignoreUnknown = true)";

  private final Attempt attempt;
  private final Records records;
  private final AtomicReference<@Nullable String> reason = new AtomicReference<>();
  private volatile boolean concluded;

  /// @param progress changes when any worker advances the job, even one that ignores this record
  private record Note(String reason, Instant since, String progress) {}

  Unreadable(Attempt attempt, Records records) {
    this.attempt = attempt;
    this.records = records;
  }

  /// Ends the attempt. The caller throws the result.
  ///
  /// @param problem names the field, and has no values
  public Attempt.Unwind report(String what, String problem) {
    reason.compareAndSet(
        null,
        Endings.storable(what + " does not fit this worker's code: " + problem, REASON_BYTES_MAX));
    attempt.halt();
    return Attempt.unwind();
  }

  public Attempt.Unwind reportUnknown(String what, String field) {
    return report(what, "the field '" + field + "' is unknown");
  }

  public boolean hasProgress() {
    return !records.select(Unreadable::isProgress).isEmpty();
  }

  public static boolean isProgress(Checkpoint stored) {
    return !stored.getSignal() && !stored.getName().equals(NAME);
  }

  /// Writes or clears the record, after all steps have ended.
  void conclude() {
    String found = reason.get();
    if (concluded) {
      return;
    }
    if (found == null || attempt.isBroken()) {
      clear();
      return;
    }
    concluded = true;
    Instant expiry = attempt.leased.hasHasCheckpoints() ? record(found) : Instant.MAX;
    Log.aboutAttempt("the job is given back", attempt, found + REMEDY);
    attempt.declinedUntil = expiry;
    throw attempt.fail(new GiveBack(DELAY));
  }

  /// Returns the time at which the job is going to be rejected.
  private Instant record(String found) {
    Instant now = attempt.store.now();
    String progress = progress();
    Instant since =
        stored()
            .filter(note -> progress.equals(note.progress()))
            .map(Note::since)
            .orElse(now.truncatedTo(ChronoUnit.MILLIS));
    Instant expiry = attempt.store.times().expiry(since);
    if (!now.isBefore(expiry)) {
      clear();
      throw attempt.reject(
          "no worker could read this job within the queue's expire_timeout: " + found);
    }
    write(new Note(found, since, progress));
    return expiry;
  }

  private String progress() {
    List<Checkpoint> all = records.select(Unreadable::isProgress);
    return all.size()
        + "/"
        + all.stream()
            .filter(one -> one.getName().startsWith(Scope.LOOP_PREFIX))
            .mapToLong(Checkpoint::getRound)
            .sum();
  }

  private void clear() {
    if (records.isLoaded() && stored().isPresent()) {
      write(null);
    }
  }

  private Optional<Note> stored() {
    return records.find(Records.Key.ofStep(NAME), Note.class);
  }

  private void write(@Nullable Note note) {
    records.note(Scope.outside().request(NAME).setReplace(true), note);
  }
}
