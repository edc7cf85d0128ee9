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
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What is kept with an item besides its content and its place: one JSON object in
/// [ItemContent#extra], the same in every database, so that a new field changes no table. Texts
/// have no NUL.
///
/// @param headers as its producer gave them
/// @param origin the id that it had at first; empty as long as it has that
/// @param error why it failed the last time, or empty
/// @param death [Death#NONE] unless it went to a dead queue
/// @param redrivenTo the queue and partition that it is on its way to; without meaning unless its
///   row is due [ItemHead#REDRIVEN]
/// @param releases how often its consumers have released it; with a [Move]: since it took the place
///   that it leaves
/// @param flow as its producer gave it; a [Move] does not change it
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
    ItemChain chain) {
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
        ItemChain.NONE);
  }

  /// How an item came to a dead queue.
  ///
  /// @param from the queue that it died in; empty if an older version sent it
  /// @param reason why it died
  /// @param at when, in microseconds since 1970
  /// @param attempts how often it had been leased in that queue; 0 if an older version sent it
  public record Death(String from, String reason, long at, int attempts) {
    public static final Death NONE = new Death("", "", 0, 0);

    public Death {
      requireNonNull(from, "from");
      requireNonNull(reason, "reason");
    }
  }

  /// Of a new item.
  public static ItemExtra of(Map<String, String> headers) {
    return new ItemExtra(headers, "", "", Death.NONE);
  }

  /// @param extra as [#encode] or a database made it, or null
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
        ItemChain.read(json));
  }

  /// Where an item waits to be leased: the number of its subqueue, or [ItemHead#READY]. Dead items
  /// wait in the order in which they died, whatever their flow.
  ///
  /// @param extra of the item, or null
  public static long subqueue(byte @Nullable [] extra) {
    return waitsWith(extra).subqueue();
  }

  /// The flow that decides where an item waits: see [#subqueue].
  public static ItemFlow waitsWith(byte @Nullable [] extra) {
    // most are plain, which is found out for less than what reading JSON costs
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
        chain);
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
        chain);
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
        chain);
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
        chain);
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
        given);
  }

  /// The same with another [#isolatedAttempt].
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
        chain);
  }

  /// The same on its way to `queue`.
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
        chain);
  }

  /// The same in a queue where it is to be tried again.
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
        chain.revived());
  }

  /// The same after `more` releases.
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
        chain);
  }

  /// @return null if there is nothing to keep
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
    return json.isEmpty() ? null : write(json);
  }

  // What a move adds

  /// The JSON object whose fields an item gets with a [Move] unless it has them.
  public ObjectNode once() {
    return firstTimes.write(put(JSON.createObjectNode(), ORIGIN, origin));
  }

  /// The JSON object whose fields replace those that an item has, with a [Move].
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

  /// Adds this to what an item has, as databases do by themselves.
  ///
  /// @param extra of the item, or null
  public byte[] addTo(byte @Nullable [] extra) {
    ObjectNode json = once();
    if (extra != null) {
      json.setAll((ObjectNode) read(extra));
    }
    return write(addReleases(json.setAll(latest())));
  }

  /// The only number that is added to what an item has.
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
