package io.querator.api.push;

import static java.util.Objects.requireNonNullElse;

import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.push.PushHeaders;
import io.querator.client.push.PushUrl;
import io.querator.client.push.WebhookSecret;
import io.querator.storage.catalog.PushTarget;
import io.querator.storage.catalog.QueueDefinition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides where each item of a queue is sent, and which secrets sign it. Immutable.
public final class PushRoutes {
  /// The prefix that stands for any public host.
  static final String ANY_HOST = "https://";

  private static final int LABELS_MAX = 2;

  /// A path of this length may hold a secret, so an error does not quote it to a producer.
  private static final int SECRET_PATH_CHARS_MIN = 8;

  /// With these headers, a producer could make a server act on another URL, method or sender.
  private static final Pattern REROUTING =
      Pattern.compile("forwarded|x-(forwarded-|original-|rewrite-|real-ip|(http-)?method).*");

  private final @Nullable PushUrl url;
  private final List<PushUrl> prefixes;
  private final boolean anyHost;
  private final List<WebhookSecret> secrets;

  /// Where one item goes.
  ///
  /// @param publicOnly whether only the prefix `https://` allows the URL, so that it must not reach
  ///   the networks that `push.allow` lists
  /// @param labels of the tenant's secrets; empty if the queue has one `url`
  /// @param headers the item's own HTTP headers; empty if the queue has one `url`
  public record Destination(
      PushUrl url, boolean publicOnly, List<String> labels, Map<String, String> headers) {}

  public PushRoutes(PushTarget target) {
    url = target.url().isEmpty() ? null : PushUrl.parse(target.url());
    anyHost = target.prefixes().contains(ANY_HOST);
    prefixes =
        url != null
            ? List.of(url)
            : target.prefixes().stream()
                .filter(one -> !one.equals(ANY_HOST))
                .map(PushUrl::parse)
                .toList();
    secrets = target.secrets().stream().map(WebhookSecret::parse).toList();
  }

  /// Checks that a queue could push these items. Does nothing if it has no push delivery.
  ///
  /// @throws io.querator.api.ReplyException if it could not
  public static void check(QueueDefinition queue, List<QueueProduceItem> items) {
    PushTarget target = queue.push();
    if (target != null) {
      PushRoutes routes = new PushRoutes(target);
      items.forEach(item -> routes.destination(item.getTenant(), item.getHeadersMap()));
    }
  }

  /// @throws io.querator.api.ReplyException if an item with this tenant and these headers cannot be
  ///   pushed
  public Destination destination(String tenant, Map<String, String> headers) {
    String given = headers.get(PushHeaders.URL);
    if (url != null && given == null) {
      return new Destination(url, false, List.of(), Map.of());
    }
    PushUrl named = parse(given);
    boolean listed = prefixes.stream().anyMatch(named::isBelow);
    if (!listed && !(anyHost && named.origin().secure())) {
      throw notBelow("");
    }
    if (url != null) {
      return new Destination(named, false, List.of(), Map.of());
    }
    if (tenant.isEmpty()) {
      throw Refusals.invalid("tenant is invalid; a queue that pushes to prefixes needs one");
    }
    return new Destination(
        named, !listed, labels(headers.get(PushHeaders.KEYS)), httpHeaders(headers, named));
  }

  private static Map<String, String> httpHeaders(Map<String, String> ofItem, PushUrl url) {
    Map<String, String> headers = new HashMap<>();
    ofItem.forEach((name, value) -> {
      if (name.startsWith(PushHeaders.PREFIX)) {
        headers.put(name.substring(PushHeaders.PREFIX.length()), value);
      }
    });
    if (headers.keySet().stream().anyMatch(REROUTING.asMatchPredicate())) {
      throw Refusals.invalid(
          "headers is invalid; 'push-header-' cannot set the headers of proxies, such as 'X-Forwarded-For'");
    }
    PushChecks.checkHeaders(headers, url.origin());
    return headers;
  }

  private PushUrl parse(@Nullable String text) {
    if (text == null) {
      throw notBelow("the item has no such header");
    }
    try {
      return PushUrl.parse(text);
    } catch (IllegalArgumentException e) {
      throw notBelow(String.valueOf(e.getMessage()));
    }
  }

  /// @param advice what else is wrong with the URL, or empty
  private ReplyException notBelow(String advice) {
    String allowed =
        Stream.concat(
                prefixes.stream().map(PushRoutes::quoted), Stream.of(ANY_HOST).filter(_ -> anyHost))
            .collect(Collectors.joining(" or "));
    String message = "headers is invalid; 'push-url' must be below " + allowed;
    return advice.isEmpty()
        ? Refusals.invalid(message)
        : Refusals.invalidField(message, "headers", advice);
  }

  private static String quoted(PushUrl prefix) {
    return prefix.path().length() < SECRET_PATH_CHARS_MIN
        ? prefix.toString()
        : prefix.origin() + PushDefinitions.HIDDEN_PATH;
  }

  private static List<String> labels(@Nullable String header) {
    List<String> labels =
        List.of(requireNonNullElse(header, WebhookSecret.DEFAULT_LABEL).split(" ", -1));
    if (labels.size() > LABELS_MAX || !labels.stream().allMatch(WebhookSecret::isLabel)) {
      throw Refusals.invalid(
          "headers is invalid; 'push-keys' must be one or two labels of 1 to 32 characters of a-z and 0-9, such as '2 1'");
    }
    return labels;
  }

  /// The secrets that sign a request, in the order of their signatures.
  public List<WebhookSecret> secrets(String tenant, Destination destination) {
    return url != null
        ? secrets
        : secrets.stream()
            .flatMap(secret ->
                destination.labels().stream().map(label -> secret.forTenant(tenant, label)))
            .toList();
  }
}
