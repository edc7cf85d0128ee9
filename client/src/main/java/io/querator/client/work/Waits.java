package io.querator.client.work;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.querator.client.GoDuration;
import io.querator.client.Limits;
import io.querator.client.Text;
import io.querator.client.message.Checkpoint;
import io.querator.client.message.QueueCheckpointRequest;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueSplitRequest;
import io.querator.client.work.Steps.Key;
import io.querator.client.work.Steps.Use;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Builds pauses, waits for signals and joins from the [Steps] of an attempt. Each method either
/// returns the stored outcome, or ends the attempt with a split. Thread-safe.
final class Waits {
  private static final Duration WAIT_MAX = Duration.ofDays(36_500);
  private static final int SIGNALS_MAX = 32;

  private final JobStore store;
  private final Steps steps;
  private final QueueLeaseItem leased;

  Waits(JobStore store, Steps steps, QueueLeaseItem leased) {
    this.store = store;
    this.steps = steps;
    this.leased = leased;
  }

  void pause(String name, Duration time) {
    steps.claim(Key.ofStep(name), Use.ONCE);
    Duration left = timeLeft(name, time);
    if (!left.isZero()) {
      throw suspend(QueueSplitRequest.newBuilder().setSleep(true), left);
    }
  }

  /// Returns the signal, or empty if the wait has timed out.
  Optional<Item.Signal> signal(String name, @Nullable Duration timeout) {
    steps.claim(Key.ofSignal(name), Use.ONCE);
    return await(List.of(name), timeout).map(Waits::received);
  }

  /// Returns the first of several signals, or empty if the wait has timed out.
  Optional<Item.Signal> firstSignal(List<String> names, @Nullable Duration timeout) {
    Ranges.check("the number of signals", names.size(), 1, SIGNALS_MAX);
    Key first = Key.ofStep(stepName("first:", names));
    steps.claim(first, Use.ONCE);
    String winner =
        steps
            .find(first)
            .map(Checkpoint::getValue)
            .orElseGet(() ->
                steps.remember(
                    first.name(), await(names, timeout).map(Checkpoint::getName).orElse(null)));
    return Optional.ofNullable(Json.parse(winner, String.class))
        .flatMap(name -> steps.find(Key.ofSignal(name)))
        .map(Waits::received);
  }

  private static Item.Signal received(Checkpoint signal) {
    return new Item.Signal(signal.getName(), signal.getValue());
  }

  private Optional<Checkpoint> await(List<String> names, @Nullable Duration timeout) {
    Optional<Checkpoint> sent = steps.firstSent(names);
    List<String> open =
        names.stream().distinct().filter(name -> steps.find(Key.ofSignal(name)).isEmpty()).toList();
    if (sent.isPresent() || open.isEmpty()) {
      return sent;
    }
    Duration left = timeout == null ? WAIT_MAX : timeLeft(stepName("deadline:", names), timeout);
    if (!left.isZero()) {
      throw suspend(QueueSplitRequest.newBuilder().addAllUntil(open), left);
    }
    for (String name : open) {
      Checkpoint winner =
          steps.write(QueueCheckpointRequest.newBuilder().setName(name).setTimedOut(true));
      if (!winner.getTimedOut()) {
        return Optional.of(winner);
      }
    }
    return Optional.empty();
  }

  /// Returns the name of a step that belongs to a wait. A name that would be too long is hashed.
  private static String stepName(String prefix, List<String> signals) {
    String name = prefix + String.join(",", signals);
    if (Text.utf8Bytes(name) <= Steps.NAME_BYTES_MAX) {
      return name;
    }
    try {
      byte[] hash = MessageDigest.getInstance("SHA-256").digest(name.getBytes(UTF_8));
      return prefix + HexFormat.of().formatHex(hash);
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JVM has SHA-256", e);
    }
  }

  /// Stores a deadline unless it exists, and returns the time until then, or zero if it has passed.
  private Duration timeLeft(String name, Duration time) {
    Instant proposed =
        store
            .now()
            .plus(
                Ranges.check(
                    "the time to wait",
                    time.isNegative() ? Duration.ZERO : time,
                    Duration.ZERO,
                    WAIT_MAX));
    Instant deadline =
        Instant.parse(Json.parse(steps.remember(name, proposed.toString()), String.class));
    Duration left = Duration.between(store.now(), deadline);
    return left.isNegative() ? Duration.ZERO : left;
  }

  /// A wait that is longer than a node allows is repeated when the job is delivered again.
  private Steps.Unwind suspend(QueueSplitRequest.Builder request, Duration left) {
    long millis = Ranges.clamp(left.plusNanos(999_999).toMillis(), 1, Limits.DELAY_MAX.toMillis());
    return suspend(List.of(), request.setTimeout(GoDuration.format(Duration.ofMillis(millis))));
  }

  private Steps.Unwind suspend(List<NewItem> parts, QueueSplitRequest.Builder request) {
    Outputs split = new Outputs();
    split.split(parts, request);
    return steps.suspend(split);
  }

  /// Returns the stored JSON of the combined results.
  String gather(
      String name, List<NewItem> parts, SplitOptions options, Item.Combiner<Parts, ?> combine)
      throws Exception {
    steps.claim(Key.ofStep(name), Use.ONCE);
    if (steps.find(Key.ofStep(name)).isEmpty() && !leased.getGather().equals(name)) {
      checkLastGatherIsStored(name);
      throw suspend(parts, options.request().setGather(name));
    }
    Parts ended = new Parts(leased.getParts(), steps::parts);
    return steps.run(
        name,
        () -> {
          if (!ended.ok()) {
            throw new Reject(describeFailure(name, ended));
          }
          return combine.apply(ended);
        });
  }

  /// A split discards the results of the previous parts.
  private void checkLastGatherIsStored(String next) {
    String last = leased.getGather();
    if (!last.isEmpty() && steps.find(Key.ofStep(last)).isEmpty()) {
      throw new IllegalStateException(
          "gather '%s' cannot start before the result of gather '%s' is stored; run them one after the other"
              .formatted(next, last));
    }
  }

  private static String describeFailure(String name, Parts parts) {
    int missing = parts.total() - parts.completed() - parts.failed();
    String counts =
        "gather '%s': %s of %s parts failed".formatted(name, parts.failed(), parts.total())
            + (missing == 0 ? "" : ", and " + missing + " timed out");
    return counts
        + parts.stream()
            .filter(part -> !part.ok())
            .findFirst()
            .map(part -> "; part %s (%s): %s".formatted(part.number(), part.reason(), part.error()))
            .orElse("");
  }
}
