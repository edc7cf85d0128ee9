package io.querator.dashboard;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;

/// The files of the pages, read once.
public final class Dashboard {
  /// What the pages may do: take what this node serves, and nothing else.
  public static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:;"
          + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

  private static final String INDEX = "index.html";
  private static final String WEBJARS = "/META-INF/resources/webjars/";
  private static final String[] OWN = {
    "app.js",
    "data/api.js",
    "data/item-search.js",
    "data/job.js",
    "data/multi-queue-search.js",
    "data/permissions.js",
    "data/queue-statistics.js",
    "data/step-records.js",
    "dialogs/access-actions.js",
    "dialogs/cancel.js",
    "dialogs/dead-queue-offer.js",
    "dialogs/delete-items.js",
    "dialogs/dialog.js",
    "dialogs/queue-actions.js",
    "dialogs/queue-settings.js",
    "dialogs/redrive.js",
    "dialogs/repair.js",
    "dialogs/retry.js",
    "dialogs/schedule-actions.js",
    "dialogs/schedule-editor.js",
    "dialogs/sign-in.js",
    "dialogs/signal.js",
    "frame/focus.js",
    "frame/keyboard.js",
    "frame/router.js",
    "frame/theme.js",
    "mark.svg",
    "pages/access.js",
    "pages/cluster/cluster.js",
    "pages/cluster/load.js",
    "pages/cluster/outboxes.js",
    "pages/dead-letters.js",
    "pages/deliveries.js",
    "pages/find.js",
    "pages/item/actions.js",
    "pages/item/details.js",
    "pages/item/item.js",
    "pages/item/part-tree.js",
    "pages/item/payload.js",
    "pages/item/steps.js",
    "pages/items.js",
    "pages/overview.js",
    "pages/payload-search.js",
    "pages/queue/chart.js",
    "pages/queue/failures.js",
    "pages/queue/lineup.js",
    "pages/queue/push.js",
    "pages/queue/queue.js",
    "pages/queues.js",
    "pages/schedule.js",
    "pages/schedules.js",
    "shared/first-steps.js",
    "shared/format.js",
    "shared/last-runs.js",
    "shared/problems.js",
    "shared/schedules.js",
    "shared/states.js",
    "shared/step-errors.js",
    "shared/subscriptions.js",
    "shared/timeline.js",
    "shared/widgets.js",
    "ui.css",
  };

  /// Libraries by the names that the pages use.
  private static final Map<String, String> LIBRARIES =
      Map.of(
          "lit-html.js", "lit-html/3.3.2/lit-html.js",
          "uplot.js", "uplot/1.6.30/dist/uPlot.iife.min.js",
          "uplot.css", "uplot/1.6.30/dist/uPlot.min.css");

  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html; charset=utf-8",
          "js", "text/javascript; charset=utf-8",
          "css", "text/css; charset=utf-8",
          "svg", "image/svg+xml");

  /// A comment that has its lines to itself.
  private static final Pattern COMMENT =
      Pattern.compile("(?m)^ *+(?://.*+|/\\*(?:[^*]++|\\*(?!/))*+\\*/)$");

  private final Asset index;
  private final Map<String, Asset> assets;

  private Dashboard(Asset index, Map<String, Asset> assets) {
    this.index = index;
    this.assets = assets;
  }

  /// A file for a browser.
  ///
  /// @param type the value of `Content-Type`
  /// @param compressed the same content by gzip
  public record Asset(String type, byte[] content, byte[] compressed) {
    static Asset of(String type, byte[] content) {
      ByteArrayOutputStream compressed = new ByteArrayOutputStream();
      try (OutputStream out = new GZIPOutputStream(compressed)) {
        out.write(content);
      } catch (IOException e) {
        throw new UncheckedIOException("writing to memory", e);
      }
      return new Asset(type, content, compressed.toByteArray());
    }
  }

  /// Reads all files.
  ///
  /// @param hidePayloads until somebody asks for one
  public static Dashboard load(boolean hidePayloads) {
    Map<String, Asset> assets = new TreeMap<>();
    for (String name : OWN) {
      assets.put(name, asset(name, withoutComments(read(name))));
    }
    LIBRARIES.forEach(
        (name, path) -> assets.put(name, asset(name, withoutSourceMap(read(WEBJARS + path)))));
    Asset index = asset(INDEX, read(INDEX));
    return new Dashboard(hidePayloads ? hidingPayloads(index) : index, Map.copyOf(assets));
  }

  private static Asset hidingPayloads(Asset index) {
    String page =
        new String(index.content(), UTF_8)
            .replace("data-payloads=\"shown\"", "data-payloads=\"hidden\"");
    return Asset.of(index.type(), page.getBytes(UTF_8));
  }

  /// The page that is shown at the node's address.
  public Asset index() {
    return index;
  }

  /// One of the files that it names.
  ///
  /// @param name such as `app.js`
  public Optional<Asset> asset(String name) {
    return Optional.ofNullable(assets.get(name));
  }

  /// The names of all of them.
  public Set<String> names() {
    return assets.keySet();
  }

  /// Replaces comments with empty lines, so that line numbers in a browser still match the source.
  private static String withoutComments(String source) {
    return COMMENT.matcher(source).replaceAll(comment -> comment.group().replaceAll(".+", ""));
  }

  /// Removes the link to a library's source map, which a node does not serve.
  private static String withoutSourceMap(String library) {
    return library.replaceFirst("(?m)^//# sourceMappingURL=.*$", "");
  }

  private static Asset asset(String name, String text) {
    String type = TYPES.get(name.substring(name.lastIndexOf('.') + 1));
    if (type == null) {
      throw new IllegalStateException(name + " has no known content type");
    }
    return Asset.of(type, text.getBytes(UTF_8));
  }

  private static String read(String resource) {
    try (InputStream in = Dashboard.class.getResourceAsStream(resource)) {
      if (in == null) {
        throw new IllegalStateException(resource + " is not on the class path");
      }
      return new String(in.readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException("reading " + resource, e);
    }
  }
}
