package io.querator.storage.item;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.querator.storage.StorageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An item's optional metadata. Every database stores it as one JSON object in [ItemContent#extra],
/// so a new field needs no schema change. Strings contain no NUL.
///
/// @param headers set by the producer
/// @param origin the item's original id, or empty if its id has not changed
/// @param error the error of its last failure, or empty
/// @param death [Death#NONE] unless the item was dead-lettered
/// @param redrivenTo the target queue and partition. Only meaningful while the row's due time is
///   [ItemHead#REDRIVEN]
/// @param releases how often consumers have released the item. In a [Move], only the releases at
///   the old position
/// @param flow set by the producer. A [Move] does not change it
/// @param isolatedAttempt the number of the attempt that must not be shared with other items,
///   because the lease before it expired; 0 if there is none
public record ItemExtra(
    Map<String, String> headers,
    String origin,
    String error,
    Death death,
    String redrivenTo,
    int releases,
    ItemFlow flow,
    int isolatedAttempt,
    ItemAttributes attributes,
    FirstTimes firstTimes,
    ItemChain chain,
    ItemAlias alias) {
  public static final ItemExtra NONE = of(Map.of());

  private static final ObjectMapper JSON = new ObjectMapper();

  /// The names of the fields that [#once] can return.
  public static final List<String> SET_ONCE = ExtraJson.SET_ONCE;

  public ItemExtra {
    headers = Map.copyOf(headers);
    requireNonNull(origin, "origin");
    requireNonNull(error, "error");
    requireNonNull(death, "death");
    requireNonNull(redrivenTo, "redrivenTo");
    requireNonNull(flow, "flow");
  }

  public ItemExtra(Map<String, String> headers, String origin, String error, Death death) {
    this(
        headers,
        origin,
        error,
        death,
        "",
        0,
        ItemFlow.PLAIN,
        0,
        ItemAttributes.NONE,
        FirstTimes.NONE,
        ItemChain.NONE,
        ItemAlias.NONE);
  }

  /// Why and when an item was dead-lettered.
  ///
  /// @param from the source queue, or empty if it was not stored
  /// @param at in microseconds since 1970
  /// @param attempts how often it was leased in that queue, or 0 if that was not stored
  public record Death(String from, String reason, long at, int attempts) {
    public static final Death NONE = new Death("", "", 0, 0);

    public Death {
      requireNonNull(from, "from");
      requireNonNull(reason, "reason");
    }
  }

  /// Returns the metadata of a newly produced item.
  public static ItemExtra of(Map<String, String> headers) {
    return new ItemExtra(headers, "", "", Death.NONE);
  }

  /// @param extra JSON from [#encode], possibly updated by a database, or null
  public static ItemExtra decode(byte @Nullable [] extra) {
    return extra == null ? NONE : ExtraJson.read(extra);
  }

  /// Returns the subqueue in which an item waits, or [ItemHead#READY]. Dead-lettered items wait in
  /// order of arrival, regardless of their priority, tenant and group.
  public static long subqueue(byte @Nullable [] extra) {
    return waitsWith(extra).subqueue();
  }

  /// The flow that decides where an item waits: see [#subqueue].
  public static ItemFlow waitsWith(byte @Nullable [] extra) {
    // Most items have none of these fields, and a substring search is cheaper than parsing JSON.
    String text = extra == null ? "" : new String(extra, StandardCharsets.ISO_8859_1);
    if (!text.contains(ExtraJson.PRIORITY)
        && !text.contains(ExtraJson.TENANT)
        && !text.contains(ExtraJson.GROUP)) {
      return ItemFlow.PLAIN;
    }
    ItemExtra kept = decode(extra);
    return kept.death.equals(Death.NONE) ? kept.flow : ItemFlow.PLAIN;
  }

  /// Whether an item waits with an [ItemFlow#uniqueKey]. Most items are not decoded to find out.
  public static boolean hasUniqueKey(byte @Nullable [] extra) {
    return extra != null
        && new String(extra, StandardCharsets.ISO_8859_1).contains(ExtraJson.UNIQUE_KEY)
        && !waitsWith(extra).uniqueKey().isEmpty();
  }

  /// Returns the origins of the jobs of which the item is a direct or indirect part, the parent
  /// first. A dead letter is not a part in its dead-letter queue.
  public List<String> partOf() {
    return chain.parent() == null || chain.part() == null || !death.equals(Death.NONE)
        ? List.of()
        : Stream.concat(Stream.of(chain.parent().origin()), chain.part().ancestors().stream())
            .toList();
  }

  /// Returns the [ItemChain.Parent#tenant], or an empty text if the item has no parent.
  public String ancestorTenant() {
    return chain.parent() == null ? "" : chain.parent().tenant();
  }

  /// Whether the job has checkpoints, or has waited for a signal, a time or a gather. Such a job
  /// needs the calls for checkpoints to finish, even if its queue no longer has `keep`. The caller
  /// must have set [ItemChain#hadCheckpoints] for an unfinished job.
  public boolean usesCheckpoints() {
    return death.equals(Death.NONE)
        && (chain.hadCheckpoints()
            || chain.lastWait() != null
            || (chain.split() != null && !chain.split().gather().isEmpty()));
  }

  public int priority() {
    return flow.priority();
  }

  public ItemExtra withPriority(int given) {
    return with(flow.withPriority(given));
  }

  public ItemExtra withHeaders(Map<String, String> given) {
    Builder copy = new Builder(this);
    copy.headers = given;
    return copy.build();
  }

  public ItemExtra with(ItemFlow given) {
    Builder copy = new Builder(this);
    copy.flow = given;
    return copy.build();
  }

  public ItemExtra with(ItemAttributes given) {
    Builder copy = new Builder(this);
    copy.attributes = given;
    return copy.build();
  }

  public ItemExtra with(FirstTimes given) {
    Builder copy = new Builder(this);
    copy.firstTimes = given;
    return copy.build();
  }

  public ItemExtra with(ItemChain given) {
    Builder copy = new Builder(this);
    copy.chain = given;
    return copy.build();
  }

  public ItemExtra with(ItemAlias given) {
    Builder copy = new Builder(this);
    copy.alias = given;
    return copy.build();
  }

  /// Returns a copy that has the origin `id` unless it has one already.
  public ItemExtra orOrigin(String id) {
    Builder copy = new Builder(this);
    copy.origin = origin.isEmpty() ? id : origin;
    return copy.build();
  }

  public ItemExtra withError(String given) {
    Builder copy = new Builder(this);
    copy.error = given;
    return copy.build();
  }

  /// Returns a copy with another [#isolatedAttempt].
  public ItemExtra isolating(int attempt) {
    Builder copy = new Builder(this);
    copy.isolatedAttempt = attempt;
    return copy.build();
  }

  /// Returns a copy for an item that is being redriven to `queue`.
  public ItemExtra redriven(String queue) {
    Builder copy = new Builder(this);
    copy.redrivenTo = queue;
    return copy.build();
  }

  /// Returns the metadata that a redriven item has in its target queue.
  public ItemExtra revived() {
    Builder copy = new Builder(this);
    copy.death = Death.NONE;
    copy.redrivenTo = "";
    copy.isolatedAttempt = 0;
    copy.firstTimes = FirstTimes.NONE;
    copy.chain = chain.revived();
    return copy.build();
  }

  /// Returns a copy with `more` added to the release count.
  public ItemExtra released(int more) {
    Builder copy = new Builder(this);
    copy.releases = releases + more;
    return copy.build();
  }

  /// @return null if all fields have their defaults
  public byte @Nullable [] encode() {
    return equals(NONE) ? null : ExtraJson.write(this, ExtraJson.Fields.ALL);
  }

  // What a move adds

  /// Returns the JSON of the fields that a [Move] sets only if the item does not have them yet.
  public String once() {
    return new String(ExtraJson.write(this, ExtraJson.Fields.ONCE), StandardCharsets.UTF_8);
  }

  /// Returns the JSON of the fields that a [Move] always overwrites.
  public String latest() {
    return new String(ExtraJson.write(this, ExtraJson.Fields.LATEST), StandardCharsets.UTF_8);
  }

  /// Merges this into an item's encoded `extra`, in the same way as the SQL for a [Move]. The
  /// release count is the only field that is incremented.
  public byte[] addTo(byte @Nullable [] extra) {
    byte[] moved = ExtraJson.write(this, ExtraJson.Fields.MOVED);
    return extra == null ? moved : ExtraJson.merge(extra, moved);
  }

  public static JsonNode read(byte[] extra) {
    try {
      JsonNode json = JSON.readTree(extra);
      if (json.isObject()) {
        return json;
      }
    } catch (IOException e) {
      throw new StorageException.Corrupt("what is kept with an item is not JSON", e);
    }
    throw new StorageException.Corrupt("what is kept with an item is no JSON object", null);
  }

  public static byte[] write(JsonNode json) {
    try {
      return JSON.writeValueAsBytes(json);
    } catch (IOException e) {
      throw new UncheckedIOException("writing what is kept with an item", e);
    }
  }

  /// A mutable copy, so that a method names only the components that it changes.
  private static final class Builder {
    Map<String, String> headers;
    String origin;
    String error;
    Death death;
    String redrivenTo;
    int releases;
    ItemFlow flow;
    int isolatedAttempt;
    ItemAttributes attributes;
    FirstTimes firstTimes;
    ItemChain chain;
    ItemAlias alias;

    Builder(ItemExtra from) {
      headers = from.headers;
      origin = from.origin;
      error = from.error;
      death = from.death;
      redrivenTo = from.redrivenTo;
      releases = from.releases;
      flow = from.flow;
      isolatedAttempt = from.isolatedAttempt;
      attributes = from.attributes;
      firstTimes = from.firstTimes;
      chain = from.chain;
      alias = from.alias;
    }

    ItemExtra build() {
      return new ItemExtra(
          headers,
          origin,
          error,
          death,
          redrivenTo,
          releases,
          flow,
          isolatedAttempt,
          attributes,
          firstTimes,
          chain,
          alias);
    }
  }
}
