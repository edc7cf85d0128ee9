package io.querator.node.page;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.dashboard.Dashboard;
import io.querator.node.http.Page;
import io.querator.node.http.RequestHeaders;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DashboardPageTest {
  /// What a browser fetches when a page is opened, and for the first chart.
  private static final int BYTES_MAX = 100_000;

  private static final Pattern IMPORT = Pattern.compile("(?:from|import) '(\\.[^']+)'");

  private static final DashboardPage PAGE = new DashboardPage(Dashboard.load(false));

  private record Request(String path, Map<String, String> headers) implements RequestHeaders {
    @Override
    public Optional<String> value(String name) {
      return Optional.ofNullable(headers.get(name));
    }
  }

  private static Page.Content get(String path) {
    return PAGE.content(new Request(path, Map.of()));
  }

  /// As browsers ask.
  private static Page.Content compressed(String path) {
    return PAGE.content(new Request(path, Map.of("Accept-Encoding", "gzip, deflate, br")));
  }

  /// So that it works behind a proxy that serves it under a path.
  @Test
  void namesItsFilesRelatively() {
    String page = new String(get("/").body(), UTF_8);

    assertThat(Pattern.compile("(?:href|src)=\"([^\"]*)\"").matcher(page).results())
        .extracting(link -> link.group(1))
        .contains("ui/app.js", "ui/ui.css", "openapi.yaml")
        .allMatch(link -> !link.startsWith("/") && !link.contains(":"));
  }

  /// Returns these files, and all that a browser must fetch before it can run them.
  private static Set<String> withImports(String... names) {
    Set<String> all = new TreeSet<>();
    Deque<String> open = new ArrayDeque<>(List.of(names));
    while (!open.isEmpty()) {
      String name = open.remove();
      if (all.add(name)) {
        Page.Content file = get(DashboardPage.FILES + name);
        assertThat(file.status()).as(name).isEqualTo(200);
        IMPORT
            .matcher(new String(file.body(), UTF_8))
            .results()
            .forEach(link -> open.add(URI.create(name).resolve(link.group(1)).toString()));
      }
    }
    return all;
  }

  @Test
  void servesExactlyWhatItsScriptsImport() {
    assertThat(
            withImports(
                "app.js",
                "ui.css",
                "mark.svg",
                "uplot.js",
                "uplot.css",
                "dialogs/queue-settings.js",
                "pages/item/item.js",
                "pages/access.js",
                "pages/cluster/cluster.js",
                "pages/payload-search.js",
                "pages/schedule.js",
                "pages/schedules.js",
                "pages/items.js",
                "pages/deliveries.js",
                "dialogs/schedule-editor.js"))
        .isEqualTo(Dashboard.load(false).names());
  }

  /// The charts and these pages are each loaded on demand.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "uplot.js uplot.css",
        "pages/item/item.js",
        "pages/access.js",
        "pages/cluster/cluster.js",
        "pages/payload-search.js",
        "pages/schedule.js",
        "pages/schedules.js",
        "pages/items.js",
        "pages/deliveries.js",
        "dialogs/schedule-editor.js"
      })
  void staysSmallOnEveryPage(String onDemand) {
    int bytes = compressed("/").body().length;
    for (String name : withImports(("app.js ui.css mark.svg " + onDemand).split(" "))) {
      bytes += compressed(DashboardPage.FILES + name).body().length;
    }

    assertThat(bytes).isLessThan(BYTES_MAX);
  }

  @Test
  void leavesOutCommentsButKeepsLineNumbers() throws IOException {
    List<String> served = new String(get("/ui/app.js").body(), UTF_8).lines().toList();

    try (InputStream in = Dashboard.class.getResourceAsStream("app.js")) {
      List<String> source = new String(in.readAllBytes(), UTF_8).lines().toList();
      assertThat(served).hasSameSizeAs(source).noneMatch(line -> line.startsWith("/*"));
      assertThat(served.indexOf("function draw() {"))
          .isPositive()
          .isEqualTo(source.indexOf("function draw() {"));
    }
  }

  @Test
  void letsABrowserRunAndCallNothingButItsOwn() {
    assertThat(get("/").headers().get("Content-Security-Policy"))
        .contains(
            "default-src 'none'",
            "script-src 'self'",
            "connect-src 'self'",
            "frame-ancestors 'none'")
        .doesNotContain("unsafe", "*", "http");
  }

  @Test
  void sendsAFileAgainOnlyWhenItHasChanged() {
    String tag = get("/ui/app.js").headers().getOrDefault("ETag", "");

    Page.Content again = PAGE.content(new Request("/ui/app.js", Map.of("If-None-Match", tag)));

    assertThat(again.status()).isEqualTo(304);
    assertThat(again.body()).isEmpty();
  }

  @Test
  void sendsLessToWhoCanUnpackIt() throws IOException {
    Page.Content packed = compressed("/ui/app.js");

    assertThat(packed.headers()).containsEntry("Content-Encoding", "gzip");
    try (InputStream content = new GZIPInputStream(new ByteArrayInputStream(packed.body()))) {
      assertThat(content.readAllBytes()).isEqualTo(get("/ui/app.js").body());
    }
    assertThat(packed.headers().get("ETag")).isNotEqualTo(get("/ui/app.js").headers().get("ETag"));
  }

  @Test
  void hasNothingElse() {
    assertThat(get("/ui/../application.yaml").status()).isEqualTo(404);
    assertThat(get("/ui/").status()).isEqualTo(404);
  }
}
