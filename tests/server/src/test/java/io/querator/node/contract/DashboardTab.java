package io.querator.node.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import com.microsoft.playwright.options.WaitForSelectorState;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;

/// The dashboard in a tab of a [Browser], and what a person does there. Each step waits until it
/// can be done.
public final class DashboardTab {
  private static final String BARRIERS =
      """
      async () => (await axe.run({resultTypes: ['violations']})).violations
          .filter(({impact}) => impact === 'serious' || impact === 'critical')
          .flatMap(({id, nodes}) => nodes.map(node => `${id}: ${node.html} ${node.failureSummary}`))
      """;

  /// Ends when the dashboard has left the page before.
  private static final String GO =
      """
      hash => new Promise(done => {
        addEventListener('hashchange', () => done(), {once: true});
        location.hash === hash ? dispatchEvent(new Event('hashchange')) : (location.hash = hash);
      })
      """;

  /// Goes to a page, and counts its calls until it is drawn, also those that it plans for the next
  /// second.
  private static final String CALLS =
      """
      hash => new Promise(done => {
        const {fetch, setTimeout} = window;
        let calls = 0;
        window.fetch = (...request) => (calls++, fetch(...request));
        window.setTimeout = (work, millis) => (millis >= 1000 || calls++, setTimeout(work, millis));
        history.replaceState(null, '', hash);
        dispatchEvent(new Event('hashchange'));
        new MutationObserver((_, observer) => {
          if (document.querySelector('main :is(h1, .none)')) {
            observer.disconnect();
            Object.assign(window, {fetch, setTimeout});
            done(calls);
          }
        }).observe(document.body, {childList: true, subtree: true});
      })
      """;

  /// After a slow load, the dashboard waits for up to ten seconds before it refreshes a page. This
  /// script keeps the interval at its default of five seconds, so that tests wait less.
  private static final String NO_REFRESH_BACK_OFF =
      """
      const schedule = window.setTimeout;
      window.setTimeout = (work, millis) => schedule(work, Math.min(millis, 5000));
      """;

  /// How much one would have to scroll to the right.
  public static final String HIDDEN_WIDTH =
      "document.documentElement.scrollWidth - document.documentElement.clientWidth";

  /// The system property that names a directory in which [#assertFits] saves screenshots.
  private static final String SCREENSHOTS = "querator.dashboard.screenshots";

  private final Page page;
  private final List<String> problems = new ArrayList<>();

  public DashboardTab(Page page) {
    this.page = page;
    page.onPageError(problems::add);
    page.onConsoleMessage(message -> {
      if (message.type().equals("error")) {
        problems.add(message.text() + " at " + message.location());
      }
    });
  }

  public Page page() {
    return page;
  }

  /// See [#NO_REFRESH_BACK_OFF]. Call it before [#load].
  public void refreshWithoutBackOff() {
    page.addInitScript(NO_REFRESH_BACK_OFF);
  }

  /// Loads the dashboard, with the overview.
  public void load(URI address) {
    page.navigate(address.toString());
  }

  /// Goes to one of its pages, and waits until that is drawn.
  public void open(String hash) {
    page.evaluate(GO, hash);
    page.locator("main :is(h1, .none)").first().waitFor();
  }

  /// [#open], which tells how many calls that takes.
  public Object callsOf(String hash) {
    return requireNonNull(page.evaluate(CALLS, hash));
  }

  /// Clicks the first link or button of the page that begins with a text.
  public void press(String text) {
    page.locator("main :is(a, button), .choices button")
        .filter(new Locator.FilterOptions().setHasText(Pattern.compile("^" + text)))
        .first()
        .click();
  }

  /// Clicks a button in the row that has a text.
  public void press(String row, String button) {
    having("main tr", row).getByText(button).click();
  }

  /// Clicks a link in the overview's notice that has this title. Other notices may have the same
  /// link.
  public void follow(String title, String link) {
    having("main .problems li", title).getByText(link).click();
  }

  /// @param field its id
  public void fill(String field, String text) {
    page.locator("dialog[open] #" + field).fill(text);
  }

  /// The button that says yes to the open question.
  public Locator yes() {
    return page.locator("dialog[open] footer button:last-child");
  }

  /// Says yes, and waits until it is done.
  public void confirm() {
    yes().click();
    page.locator("dialog")
        .waitFor(new Locator.WaitForOptions().setState(WaitForSelectorState.HIDDEN));
  }

  public void awaitText(String text) {
    having("main, dialog[open]", text).waitFor();
  }

  private Locator having(String selector, String text) {
    return page.locator(selector).filter(new Locator.FilterOptions().setHasText(text)).first();
  }

  public String text(String selector) {
    return page.locator(selector).innerText();
  }

  /// What keeps somebody with a disability from using the page, as axe finds it.
  public List<?> barriers() throws IOException {
    if (page.evaluate("window.axe?.version") == null) {
      try (InputStream axe = DashboardTab.class.getResourceAsStream("/axe.min.js")) {
        page.evaluate(new String(requireNonNull(axe).readAllBytes(), UTF_8));
      }
    }
    return (List<?>) requireNonNull(page.evaluate(BARRIERS));
  }

  /// Checks the width and the accessibility of the page, from a wall display down to a phone.
  public void assertFits(String what) throws IOException {
    for (int width : List.of(2560, 1280, 640, 360)) {
      boolean dark = width == 1280;
      page.setViewportSize(width, 900);
      page.emulateMedia(
          new Page.EmulateMediaOptions()
              .setReducedMotion(ReducedMotion.REDUCE)
              .setColorScheme(dark ? ColorScheme.DARK : ColorScheme.LIGHT));

      // charts follow a moment later
      await(what + " at " + width)
          .atMost(Browser.PATIENCE)
          .pollInSameThread()
          .pollDelay(Duration.ZERO)
          .until(() -> Objects.equals(page.evaluate(HIDDEN_WIDTH), 0));
      assertThat(page.evaluate("getComputedStyle(document.body).backgroundColor"))
          .isEqualTo(dark ? "rgb(15, 20, 19)" : "rgb(245, 247, 246)");
      if (dark || width == 360) {
        assertThat(barriers()).as("%s at %d", what, width).isEmpty();
      }
    }
    saveScreenshots(what);
  }

  private void saveScreenshots(String what) {
    String directory = System.getProperty(SCREENSHOTS);
    if (directory == null) {
      return;
    }
    for (int width : List.of(1280, 360)) {
      page.setViewportSize(width, 900);
      for (ColorScheme scheme : List.of(ColorScheme.DARK, ColorScheme.LIGHT)) {
        page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(scheme));
        String name = "%.60s-%d-%s.png".formatted(what.replaceAll("\\W+", "-"), width, scheme);
        page.screenshot(
            new Page.ScreenshotOptions()
                .setFullPage(true)
                .setPath(Path.of(directory, name.toLowerCase(Locale.ROOT))));
      }
    }
  }

  /// Errors in the console since the last time: of scripts, of calls, and of the page's policy.
  public List<String> takeProblems() {
    page.evaluate("0"); // whatever came before is read by then
    List<String> taken = List.copyOf(problems);
    problems.clear();
    return taken;
  }
}
