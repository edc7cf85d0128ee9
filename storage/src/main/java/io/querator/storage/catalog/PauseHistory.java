package io.querator.storage.catalog;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.querator.storage.Micros;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Subqueue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// When a queue and its tenants were paused for leasing. This time does not count towards the
/// expiry of items. Times are microseconds since 1970.
///
/// Rows keep the [ItemHead#expireAt] that they were written with, and [#expiry] adds the pauses to
/// it. So pausing and resuming each write only the queue's record, however many items wait. For
/// example, an item created at 10:00 that expires at 11:00, in a queue paused from 10:30 to 14:30,
/// expires at 15:00.
///
/// @param queue the pauses of the whole queue, oldest first
/// @param tenants for each tenant, the times in which it or the queue was paused. The empty name
///   stands for all tenants that are not listed; without it, they have the pauses of the queue
/// @param resumedIn the [QueueRecord#version] that the last `queue.resume` wrote, or 0. A partition
///   ends its workers' hold when this number rises
public record PauseHistory(
    @JsonProperty("queue_pauses") List<Span> queue,
    @JsonProperty("tenant_pauses") Map<String, List<Span>> tenants,
    @JsonProperty("resumed_in_version") long resumedIn) {
  public static final PauseHistory NONE = new PauseHistory(List.of(), Map.of(), 0);

  /// The end of a pause that has not ended, and the expiry of the items that it holds back.
  public static final long OPEN = Long.MAX_VALUE;

  /// How many pauses are kept for the queue, and for each tenant.
  static final int SPANS_MAX = 16;

  /// How many tenants keep their pauses after their rules were removed.
  static final int FORMER_TENANTS_MAX = 1_000;

  /// One pause. It is stored as the array `[from, until]`.
  @JsonFormat(shape = JsonFormat.Shape.ARRAY)
  @JsonInclude(JsonInclude.Include.ALWAYS)
  public record Span(long from, long until) {}

  public PauseHistory {
    queue = List.copyOf(queue);
    tenants = Map.copyOf(tenants);
  }

  /// When an item expires, or [#OPEN] if a pause stops its clock now.
  ///
  /// @param tenant the item's tenant, or empty
  public long expiry(ItemHead item, String tenant) {
    return expiry(item, tenant, OPEN);
  }

  /// When an item expires if all pauses end at `resumedAt` at the latest.
  public long expiry(ItemHead item, String tenant, long resumedAt) {
    return expiry(item.createdAt(), item.expireAt(), spans(tenant), resumedAt);
  }

  /// When an item with this stored expiry time expires at the latest, however old it is.
  ///
  /// @param tenant the hash of its tenant as in [Subqueue#tenant], or 0
  public long latestExpiry(long expireAt, long tenant) {
    Stream<List<Span>> listed =
        tenants.keySet().stream().filter(name -> Subqueue.key(name, "") == tenant).map(this::spans);
    return Stream.concat(Stream.of(tenant == 0 ? queue : ofOthers()), listed)
        .mapToLong(spans -> expiry(0, expireAt, spans, OPEN))
        .max()
        .orElseThrow();
  }

  private static long expiry(long createdAt, long expireAt, List<Span> spans, long resumedAt) {
    long expiry = expireAt;
    long countedUntil = createdAt;
    for (Span span : spans) {
      long from = Math.max(span.from(), countedUntil);
      long until = Math.min(span.until(), resumedAt);
      if (from >= expiry) {
        break;
      }
      if (until == OPEN) {
        return OPEN;
      }
      if (until > from) {
        expiry += until - from;
        countedUntil = until;
      }
    }
    return expiry;
  }

  private List<Span> spans(String tenant) {
    return tenant.isEmpty() ? queue : tenants.getOrDefault(tenant, ofOthers());
  }

  private List<Span> ofOthers() {
    return tenants.getOrDefault("", queue);
  }

  /// This history after `definition` has come into force at `now`.
  public PauseHistory follow(QueueDefinition definition, long now) {
    long lifetime = Micros.of(definition.expireTimeout());
    boolean queuePaused = definition.pause().lease();
    Map<String, Boolean> rules = new HashMap<>();
    definition.flow().tenants().forEach(rule -> rules.put(rule.name(), rule.limit().paused()));
    boolean othersPaused = Boolean.TRUE.equals(rules.remove(""));

    List<Span> ofQueue = bounded(follow(queue, queuePaused, now), lifetime);
    List<Span> ofOthers = bounded(follow(ofOthers(), queuePaused || othersPaused, now), lifetime);
    Set<String> names = new HashSet<>(tenants.keySet());
    names.remove("");
    names.addAll(rules.keySet());
    Map<String, List<Span>> ofTenants = new HashMap<>();
    for (String name : names) {
      boolean paused = queuePaused || rules.getOrDefault(name, othersPaused);
      ofTenants.put(name, bounded(follow(spans(name), paused, now), lifetime));
    }

    ofTenants.values().removeIf(ofOthers::equals);
    forgetFormerTenants(ofTenants, rules.keySet(), ofOthers);
    if (!ofOthers.equals(ofQueue)) {
      ofTenants.put("", ofOthers);
    }
    return new PauseHistory(ofQueue, ofTenants, definition.pauses().resumedIn);
  }

  PauseHistory withResumedIn(long version) {
    return new PauseHistory(queue, tenants, version);
  }

  private static List<Span> follow(List<Span> spans, boolean paused, long now) {
    boolean wasPaused = !spans.isEmpty() && spans.getLast().until() == OPEN;
    List<Span> changed = new ArrayList<>(spans);
    // The clock of this node may be behind the one that recorded the last change.
    if (paused && !wasPaused) {
      changed.add(new Span(spans.isEmpty() ? now : Math.max(now, spans.getLast().until()), OPEN));
    } else if (wasPaused && !paused) {
      long from = changed.removeLast().from();
      changed.add(new Span(from, Math.max(now, from)));
    }
    return changed;
  }

  /// Makes room for one more pause without letting any item expire early. The oldest pause is
  /// dropped if all items that saw it have expired. Otherwise the two pauses that are closest are
  /// joined by moving the earlier one, which only gives more time to items created between them.
  private static List<Span> bounded(List<Span> spans, long lifetime) {
    if (spans.size() <= SPANS_MAX) {
      return List.copyOf(spans);
    }
    if (IntStream.range(1, spans.size()).mapToLong(i -> gapBefore(spans, i)).sum() >= lifetime) {
      return List.copyOf(spans.subList(1, spans.size()));
    }
    int closest = 1;
    for (int i = 2; i < spans.size(); i++) {
      closest = gapBefore(spans, i) < gapBefore(spans, closest) ? i : closest;
    }
    long from = spans.get(closest - 1).from() + gapBefore(spans, closest);
    List<Span> joined = new ArrayList<>(spans);
    joined.set(closest - 1, new Span(from, joined.remove(closest).until()));
    return List.copyOf(joined);
  }

  private static long gapBefore(List<Span> spans, int index) {
    return spans.get(index).from() - spans.get(index - 1).until();
  }

  /// Of the tenants without a rule, keeps those whose own last pause is the most recent.
  private static void forgetFormerTenants(
      Map<String, List<Span>> tenants, Set<String> listed, List<Span> ofOthers) {
    if (tenants.size() <= FORMER_TENANTS_MAX) {
      return;
    }
    Comparator<Map.Entry<String, List<Span>>> byLastPause =
        Comparator.comparingLong(tenant ->
            tenant.getValue().stream()
                .filter(span -> !ofOthers.contains(span))
                .mapToLong(Span::until)
                .max()
                .orElse(0));
    tenants.entrySet().stream()
        .filter(tenant -> !listed.contains(tenant.getKey()))
        .sorted(byLastPause.reversed())
        .skip(FORMER_TENANTS_MAX)
        .map(Map.Entry::getKey)
        .toList()
        .forEach(tenants::remove);
  }
}
