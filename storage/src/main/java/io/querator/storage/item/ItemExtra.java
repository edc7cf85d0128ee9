package io.querator.storage.item;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.querator.storage.StorageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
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
  private static final String HEADERS = "headers";
  private static final String ORIGIN = "origin";
  private static final String ERROR = "error";
  private static final String DEAD_FROM = "dead_from";
  private static final String DEAD_REASON = "dead_reason";
  private static final String DEAD_AT = "dead_at_micros";
  private static final String DEAD_ATTEMPTS = "dead_attempts";
  private static final String REDRIVEN_TO = "redriven_to";
  private static final String RELEASES = "releases";
  private static final String PRIORITY = "priority";
  private static final String TENANT = "tenant";
  private static final String GROUP = "group";
  private static final String UNIQUE_KEY = "unique_key";
  private static final String ISOLATED_ATTEMPT = "isolated_attempt";

  /// The names of the fields that [#once] can return.
  public static final List<String> SET_ONCE =
      List.of(ORIGIN, FirstTimes.LEASED_AT, FirstTimes.PRODUCED_AT);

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
  /// @param from the source queue, or empty if an older version sent the item
  /// @param at in microseconds since 1970
  /// @param attempts how often it was leased in that queue, or 0 if an older version sent it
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
    if (extra == null) {
      return NONE;
    }
    JsonNode json = read(extra);
    Map<String, String> headers = new LinkedHashMap<>();
    json.path(HEADERS).properties().forEach(e -> headers.put(e.getKey(), e.getValue().asText()));
    return new ItemExtra(
        headers,
        json.path(ORIGIN).asText(),
        json.path(ERROR).asText(),
        new Death(
            json.path(DEAD_FROM).asText(),
            json.path(DEAD_REASON).asText(),
            json.path(DEAD_AT).asLong(),
            json.path(DEAD_ATTEMPTS).asInt()),
        json.path(REDRIVEN_TO).asText(),
        json.path(RELEASES).asInt(),
        new ItemFlow(
            json.path(PRIORITY).asInt(Subqueue.PRIORITY_NORMAL),
            json.path(TENANT).asText(),
            json.path(GROUP).asText(),
            json.path(UNIQUE_KEY).asText()),
        json.path(ISOLATED_ATTEMPT).asInt(),
        ItemAttributes.read(json),
        FirstTimes.read(json),
        ItemChain.read(json),
        ItemAlias.read(json));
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
    if (!text.contains(PRIORITY) && !text.contains(TENANT) && !text.contains(GROUP)) {
      return ItemFlow.PLAIN;
    }
    ItemExtra kept = decode(extra);
    return kept.death.equals(Death.NONE) ? kept.flow : ItemFlow.PLAIN;
  }

  /// Whether an item waits with an [ItemFlow#uniqueKey]. Most items are not decoded to find out.
  public static boolean hasUniqueKey(byte @Nullable [] extra) {
    return extra != null
        && new String(extra, StandardCharsets.ISO_8859_1).contains(UNIQUE_KEY)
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

  public int priority() {
    return flow.priority();
  }

  public ItemExtra withPriority(int given) {
    return with(flow.withPriority(given));
  }

  public ItemExtra withHeaders(Map<String, String> given) {
    return new ItemExtra(
        given,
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

  public ItemExtra with(ItemFlow given) {
    return new ItemExtra(
        headers,
        origin,
        error,
        death,
        redrivenTo,
        releases,
        given,
        isolatedAttempt,
        attributes,
        firstTimes,
        chain,
        alias);
  }

  public ItemExtra with(ItemAttributes given) {
    return new ItemExtra(
        headers,
        origin,
        error,
        death,
        redrivenTo,
        releases,
        flow,
        isolatedAttempt,
        given,
        firstTimes,
        chain,
        alias);
  }

  public ItemExtra with(FirstTimes given) {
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
        given,
        chain,
        alias);
  }

  public ItemExtra with(ItemChain given) {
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
        given,
        alias);
  }

  public ItemExtra with(ItemAlias given) {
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
        given);
  }

  /// Returns a copy with another [#isolatedAttempt].
  public ItemExtra isolating(int attempt) {
    return new ItemExtra(
        headers,
        origin,
        error,
        death,
        redrivenTo,
        releases,
        flow,
        attempt,
        attributes,
        firstTimes,
        chain,
        alias);
  }

  /// Returns a copy for an item that is being redriven to `queue`.
  public ItemExtra redriven(String queue) {
    return new ItemExtra(
        headers,
        origin,
        error,
        death,
        queue,
        releases,
        flow,
        isolatedAttempt,
        attributes,
        firstTimes,
        chain,
        alias);
  }

  /// Returns the metadata that a redriven item has in its target queue.
  public ItemExtra revived() {
    return new ItemExtra(
        headers,
        origin,
        error,
        Death.NONE,
        "",
        releases,
        flow,
        0,
        attributes,
        FirstTimes.NONE,
        chain.revived(),
        alias);
  }

  /// Returns a copy with `more` added to the release count.
  public ItemExtra released(int more) {
    return new ItemExtra(
        headers,
        origin,
        error,
        death,
        redrivenTo,
        releases + more,
        flow,
        isolatedAttempt,
        attributes,
        firstTimes,
        chain,
        alias);
  }

  /// @return null if all fields have their defaults
  public byte @Nullable [] encode() {
    ObjectNode json = addReleases(once().setAll(latest()));
    if (priority() != Subqueue.PRIORITY_NORMAL) {
      json.put(PRIORITY, priority());
    }
    put(json, TENANT, flow.tenant());
    put(json, GROUP, flow.group());
    put(json, UNIQUE_KEY, flow.uniqueKey());
    if (!headers.isEmpty()) {
      ObjectNode given = json.putObject(HEADERS);
      headers.forEach(given::put);
    }
    attributes.write(json);
    alias.write(json);
    return json.isEmpty() ? null : write(json);
  }

  // What a move adds

  /// Returns the fields that a [Move] sets only if the item does not have them yet.
  public ObjectNode once() {
    return firstTimes.write(put(JSON.createObjectNode(), ORIGIN, origin));
  }

  /// Returns the fields that a [Move] always overwrites.
  public ObjectNode latest() {
    ObjectNode json = JSON.createObjectNode();
    put(json, ERROR, error);
    put(json, REDRIVEN_TO, redrivenTo);
    chain.write(json);
    put(json, DEAD_FROM, death.from());
    put(json, DEAD_REASON, death.reason());
    if (isolatedAttempt != 0) {
      json.put(ISOLATED_ATTEMPT, isolatedAttempt);
    }
    if (death.attempts() != 0) {
      json.put(DEAD_ATTEMPTS, death.attempts());
    }
    return death.at() == 0 ? json : json.put(DEAD_AT, death.at());
  }

  /// Merges this into an item's encoded `extra`, in the same way as the SQL for a [Move].
  public byte[] addTo(byte @Nullable [] extra) {
    ObjectNode json = once();
    if (extra != null) {
      json.setAll((ObjectNode) read(extra));
    }
    return write(addReleases(json.setAll(latest())));
  }

  /// The release count is the only field that a move increments instead of replacing.
  private ObjectNode addReleases(ObjectNode json) {
    return releases == 0 ? json : json.put(RELEASES, json.path(RELEASES).asInt() + releases);
  }

  private static ObjectNode put(ObjectNode json, String name, String value) {
    return value.isEmpty() ? json : json.put(name, value);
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
}
