package io.querator.client.internal.steps;

import io.querator.client.Limits;
import io.querator.client.QueratorException;
import io.querator.client.Text;
import io.querator.client.internal.steps.Records.Key;
import io.querator.client.internal.values.Json;
import io.querator.client.message.QueuePart;
import io.querator.client.message.QueuePartCounts;
import io.querator.client.work.Internals;
import io.querator.client.work.Item;
import io.querator.client.work.NewItem;
import io.querator.client.work.Parts;
import io.querator.client.work.Reject;
import io.querator.client.work.SplitOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The gathers of one [Attempt]. Thread-safe.
///
/// A job has one split at a time, and a new split discards the results of the previous one. So
/// concurrent gathers take turns, and results that no gather has combined yet are copied into a
/// record before the next split.
public final class Gathers {
  private static final String KEPT_PREFIX = "querator:parts:";

  /// How many gathers deploys may remove or rename while one job waits in them.
  private static final int ABANDONED_MAX = 3;

  private final Attempt attempt;
  private final Records records;
  private final Steps steps;
  private final Set<String> called = ConcurrentHashMap.newKeySet();

  /// Whether a gather was called on another thread than the handler's. A slower thread may then
  /// simply not have reached its gather yet.
  private volatile boolean concurrent;

  /// The copied outcome of a split. It has neither results nor an error if it was too large.
  private record Kept(
      @Nullable List<String> results, @Nullable List<String> origins, @Nullable String error) {}

  Gathers(Attempt attempt, Records records, Steps steps) {
    this.attempt = attempt;
    this.records = records;
    this.steps = steps;
  }

  public <R> R gather(
      Step<R> step, List<NewItem> parts, SplitOptions options, Item.Combiner<Parts, ?> combine)
      throws Exception {
    if (Attempt.current().isEmpty()) {
      concurrent = true;
    }
    String name = step.scope().storedName(step.name());
    called.add(name);
    steps.begin(step);
    if (!hasRecord(name) && !attempt.leased.getGather().equals(name)) {
      StoredValues.checkType(attempt, step.toString(), step.type());
      steps.checkRoom(step, 0);
      attempt.suspend(
          step.scope().describe("gather", step.name()),
          parts,
          Internals.request(options).setGather(name));
    }
    return steps.finish(step, () -> combine.apply(results(step.name(), name)));
  }

  private boolean hasRecord(String storedName) {
    return records
        .find(Key.ofStep(storedName))
        .or(() -> records.find(keptKey(storedName)))
        .isPresent();
  }

  private static Key keptKey(String storedName) {
    return Key.ofStep(Records.fit(KEPT_PREFIX, storedName));
  }

  private Parts results(String name, String storedName) {
    Optional<Kept> kept = records.find(keptKey(storedName), Kept.class);
    if (kept.isPresent()) {
      return keptParts(name, kept.get());
    }
    Parts parts = leasedParts();
    if (!parts.ok()) {
      throw new Reject(describeFailure(name, parts));
    }
    return parts;
  }

  private Parts keptParts(String name, Kept kept) {
    if (kept.error() != null) {
      throw new Reject(kept.error());
    }
    if (kept.results() == null) {
      throw attempt.reject(
          "the results of the gather '%s' were too large to keep while another gather ran; run the gathers one after another"
              .formatted(name));
    }
    List<QueuePart> all = new ArrayList<>();
    for (String result : kept.results()) {
      String origin = kept.origins() == null ? "" : kept.origins().get(all.size());
      all.add(
          QueuePart.newBuilder().setPart(all.size()).setResult(result).setOrigin(origin).build());
    }
    return Internals.parts(
        attempt.rules,
        QueuePartCounts.newBuilder().setTotal(all.size()).setCompleted(all.size()).build(),
        pivot -> all.subList(pivot, all.size()));
  }

  private Parts leasedParts() {
    return Internals.parts(
        attempt.rules,
        attempt.leased.getParts(),
        pivot -> {
          try {
            return attempt.store.parts(pivot);
          } catch (QueratorException e) {
            throw attempt.fail(e);
          }
        });
  }

  /// Copies the results of the last split if its gather may still ask for them.
  void keepLastResults() {
    String last = attempt.leased.getGather();
    if (last.isEmpty() || hasRecord(last)) {
      return;
    }
    Optional<Scope> scope = scopeOf(last);
    if (scope.isPresent()) {
      checkNamesAreStable(last);
      records.write(
          scope.get().request(last).setName(keptKey(last).name()), copyOf(last, leasedParts()));
    }
  }

  /// Without this check, a gather that is named after the time would start its parts for ever.
  private void checkNamesAreStable(String last) {
    long abandoned =
        records.select(one -> one.getName().startsWith(KEPT_PREFIX)).stream()
            .map(kept -> kept.getName().substring(KEPT_PREFIX.length()))
            .filter(name -> !called.contains(name) && records.find(Key.ofStep(name)).isEmpty())
            .count();
    if (!concurrent && !called.contains(last) && abandoned >= ABANDONED_MAX) {
      throw attempt.reject(
          "the name of a gather changes in every attempt, and was last '%s'; derive it only from the payload and from the values of steps"
              .formatted(last));
    }
  }

  /// Returns empty for a gather of a round that has finished.
  private Optional<Scope> scopeOf(String storedName) {
    if (!storedName.startsWith(Scope.ROUND_PREFIX)) {
      return Optional.of(Scope.outside());
    }
    return records.select(one -> one.getName().startsWith(Scope.LOOP_PREFIX)).stream()
        .map(Scope::currentRoundOf)
        .filter(round -> storedName.startsWith(round.storedName("")))
        .findFirst();
  }

  private Map<String, ?> copyOf(String name, Parts parts) {
    if (!parts.ok()) {
      return Map.of("error", describeFailure(name, parts));
    }
    List<String> results = new ArrayList<>();
    List<String> origins = new ArrayList<>();
    Map<String, ?> copy = Map.of("results", results, "origins", origins);
    int bytes = Json.text(copy).length();
    for (Parts.Part part : parts) {
      bytes += Text.utf8Bytes(Json.text(List.of(part.resultText(), part.origin())));
      if (bytes > Limits.STEP_BYTES_MAX) {
        return Map.of("lost", true);
      }
      results.add(part.resultText());
      origins.add(part.origin());
    }
    return copy;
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
