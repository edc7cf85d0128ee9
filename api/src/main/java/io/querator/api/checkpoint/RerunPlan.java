package io.querator.api.checkpoint;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.querator.api.ReplyException;
import io.querator.client.message.Checkpoint;
import io.querator.queue.CheckpointRequest;
import io.querator.queue.ItemId;
import io.querator.storage.Micros;
import io.querator.storage.item.ItemChain;
import io.querator.storage.state.checkpoint.CheckpointRecord;
import io.querator.storage.state.checkpoint.Round;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Works out which checkpoints must change so that a failed step runs again. It knows the names
/// under which the SDKs store steps (ADR 64). Used by one request.
///
/// For example, a job has stored `charge`, `querator:attempts:invoice` and the rejection of
/// `invoice`. The plan deletes the rejection, and sets the count of attempts to 0. The step then
/// looks like a plain step that has failed, so a repeated request finds it and changes nothing
/// more.
final class RerunPlan {
  private static final String ATTEMPTS = "querator:attempts:";
  private static final String LOOP = "querator:loop:";

  /// The records that are about the whole job, and say nothing about its progress.
  private static final Set<String> DIAGNOSES =
      Set.of(
          "querator:unreadable",
          "querator:stray",
          "querator:unreached",
          "querator:accepted",
          "querator:places",
          "django.tasks");

  private static final int NAME_BYTES_MAX = 256;

  /// Bounds the records of one commit.
  private static final int NESTED_MAX = 20;

  private static final JsonFactory JSON =
      JsonFactory.builder().disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES).build();

  private final String step;
  private final List<Checkpoint> stored;

  /// @param checkpoints all checkpoints of the job, in the order of their first writes
  RerunPlan(String step, List<Checkpoint> checkpoints) {
    this.step = step;
    stored =
        checkpoints.stream()
            .filter(one -> !one.getSignal() && !DIAGNOSES.contains(one.getName()))
            .toList();
  }

  /// @param kept the id of the dead job's kept record
  /// @throws ReplyException if the step has not failed, or if the job has continued after it
  CheckpointRequest.ClearStep request(ItemId kept, String origin, ItemChain job) {
    Checkpoint latest =
        stored.reversed().stream()
            .filter(one ->
                isNamed(one, step)
                    || isNamed(one, prefixed(ATTEMPTS, step))
                    || isAttemptsByStoredName(one))
            .findFirst()
            .orElseThrow(() ->
                StepReruns.refusal(
                    "the job has no failed step '" + step + "'; querator explain names it"));
    if (isAttempts(latest)) {
      return new CheckpointRequest.ClearStep(kept, origin, List.of(), List.of(reset(latest)));
    }
    if (!isRejection(latest)) {
      throw StepReruns.refusal("the step '" + step + "' has succeeded; only a restart repeats it");
    }
    List<Checkpoint> rejections = withNested(latest);
    List<Checkpoint> attempts = rejections.stream().map(this::attemptsOf).distinct().toList();
    for (Checkpoint later : stored.subList(stored.indexOf(latest), stored.size())) {
      if (!rejections.contains(later) && !attempts.contains(later)) {
        throw hasContinued(
            "the later step '"
                + SdkRecord.nameInRound(later).replace(ATTEMPTS, "")
                + "' is stored");
      }
    }
    checkParts(latest, job);
    return new CheckpointRequest.ClearStep(
        kept,
        origin,
        rejections.stream().map(one -> withValue(one, "")).toList(),
        attempts.stream().map(RerunPlan::reset).toList());
  }

  /// A rejection that passes through enclosing steps is stored for each of them, with the same
  /// text. Clearing only one of them would reject the job again.
  private List<Checkpoint> withNested(Checkpoint rejection) {
    List<Checkpoint> outcomes = stored.stream().filter(one -> !isAttempts(one)).toList();
    Predicate<Checkpoint> isSame =
        one -> isRejection(one) && one.getValue().equals(rejection.getValue());
    int at = outcomes.indexOf(rejection);
    return Stream.concat(
            outcomes.subList(at, outcomes.size()).stream().takeWhile(isSame),
            outcomes.subList(0, at).reversed().stream().takeWhile(isSame))
        .limit(NESTED_MAX)
        .toList();
  }

  private void checkParts(Checkpoint rejection, ItemChain job) {
    ItemChain.Split split = job.split();
    if (split == null) {
      return;
    }
    if (split.gather().equals(rejection.getName())) {
      if (split.completed() < split.total()) {
        throw StepReruns.refusal(
            "'"
                + step
                + "' is a gather whose parts have failed or timed out; only a restart sends them again");
      }
      return;
    }
    long rejectedAt =
        Micros.of(
            Instant.ofEpochSecond(rejection.getAt().getSeconds(), rejection.getAt().getNanos()));
    if (job.events().stream().anyMatch(event -> event.parts() > 0 && event.at() > rejectedAt)) {
      throw hasContinued("it has sent parts since");
    }
  }

  private ReplyException hasContinued(String evidence) {
    return StepReruns.refusal(
        "the job has continued after '%s' failed, and %s; resume it without rerun_step, or restart it"
            .formatted(step, evidence));
  }

  /// Returns a new record if the step has none, as after a `Reject` without a cause.
  private Checkpoint attemptsOf(Checkpoint rejection) {
    String known =
        rejection.getName().equals(inRoundOf(rejection, step))
            ? step
            : SdkRecord.nameInRound(rejection);
    String name = inRoundOf(rejection, prefixed(ATTEMPTS, known));
    String error =
        String.valueOf(
            JsonStringEncoder.getInstance().quoteAsString(SdkRecord.brief(rejection.getValue())));
    return stored.stream()
        .filter(one -> one.getName().equals(name) && one.getLoop().equals(rejection.getLoop()))
        .findAny()
        .orElseGet(() ->
            rejection.toBuilder().setName(name).setValue("{\"error\":\"" + error + "\"}").build());
  }

  /// Keeps the description of the last error, and the keys that this version does not know.
  private static CheckpointRecord reset(Checkpoint attempts) {
    StringWriter text = new StringWriter();
    try (JsonParser in = JSON.createParser(attempts.getValue());
        JsonGenerator out = JSON.createGenerator(text)) {
      in.nextToken();
      out.writeStartObject();
      out.writeNumberField("count", 0);
      for (String key = in.nextFieldName(); key != null; key = in.nextFieldName()) {
        if (key.equals("count") || key.equals("rejection")) {
          in.nextToken();
          in.skipChildren();
        } else {
          out.copyCurrentStructure(in);
        }
      }
      out.writeEndObject();
    } catch (IOException _) {
      throw StepReruns.refusal(
          "the checkpoint '" + attempts.getName() + "' is not JSON; restart the job");
    }
    return withValue(attempts, text.toString());
  }

  private static CheckpointRecord withValue(Checkpoint checkpoint, String value) {
    return new CheckpointRecord(CheckpointRecord.Kind.STEP, checkpoint.getName(), value, 0)
        .with(new Round(checkpoint.getLoop(), checkpoint.getRound(), checkpoint.getFinished()));
  }

  private static boolean isRejection(Checkpoint checkpoint) {
    return checkpoint.getRejected() && !checkpoint.getFinished();
  }

  private boolean isAttempts(Checkpoint checkpoint) {
    return SdkRecord.nameInRound(checkpoint).startsWith(ATTEMPTS)
        || isNamed(checkpoint, prefixed(ATTEMPTS, step));
  }

  /// The request may name the step with the prefix of its round.
  private boolean isAttemptsByStoredName(Checkpoint checkpoint) {
    String round = inRoundOf(checkpoint, "");
    return step.startsWith(round)
        && isNamed(checkpoint, prefixed(ATTEMPTS, step.substring(round.length())));
  }

  private static boolean isNamed(Checkpoint checkpoint, String name) {
    return checkpoint.getName().equals(name)
        || checkpoint.getName().equals(inRoundOf(checkpoint, name));
  }

  private static String inRoundOf(Checkpoint checkpoint, String name) {
    String loop = checkpoint.getLoop();
    return loop.startsWith(LOOP)
        ? prefixed(
            "querator:round:" + loop.substring(LOOP.length()) + "/" + checkpoint.getRound() + "/",
            name)
        : name;
  }

  /// Hashes a name that would be too long, as the SDKs do.
  private static String prefixed(String prefix, String name) {
    byte[] whole = (prefix + name).getBytes(StandardCharsets.UTF_8);
    try {
      return prefix
          + (whole.length <= NAME_BYTES_MAX
              ? name
              : HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(whole)));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JDK has SHA-256", e);
    }
  }
}
