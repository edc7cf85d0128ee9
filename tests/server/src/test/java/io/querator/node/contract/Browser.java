package io.querator.node.contract;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.microsoft.playwright.Browser.NewPageOptions;
import com.microsoft.playwright.BrowserType.LaunchOptions;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import io.querator.storage.InstalledPrograms;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// A headless Chromium from the PATH, driven by Playwright. It can reach only this machine.
///
/// Owned by one thread.
public final class Browser implements AutoCloseable {
  /// A name that leads to this machine, as a stranger could have registered it.
  public static final String FOREIGN_NAME = "evil.example";

  public static final Duration PATIENCE = Duration.ofMinutes(1);

  private final Playwright playwright;
  private final com.microsoft.playwright.Browser chromium;

  private Browser(Path program) {
    playwright =
        Playwright.create(
            new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
    String names =
        "--host-resolver-rules=MAP %s 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"
            .formatted(FOREIGN_NAME);
    try {
      chromium =
          playwright
              .chromium()
              .launch(
                  new LaunchOptions()
                      .setExecutablePath(program)
                      .setArgs(List.of(names, "--disable-gpu")));
    } catch (RuntimeException e) {
      playwright.close();
      throw e;
    }
  }

  /// Skips the test where there is no Chromium.
  public static Browser start() {
    Optional<Path> program = program();
    assumeTrue(program.isPresent(), "chromium is missing");
    return new Browser(program.orElseThrow());
  }

  /// Empty if there is no Chromium.
  static Optional<Path> program() {
    return Stream.of("chromium", "chromium-browser", "google-chrome")
        .flatMap(name -> InstalledPrograms.find(name).stream())
        .findFirst();
  }

  /// A tab that shares nothing with others, for the caller to close.
  public Page newPage() {
    return newPage(new NewPageOptions());
  }

  /// Like [#newPage], for a server whose certificate the test has made.
  public Page newPageForAnyCertificate() {
    return newPage(new NewPageOptions().setIgnoreHTTPSErrors(true));
  }

  private Page newPage(NewPageOptions options) {
    Page page = chromium.newPage(options);
    page.setDefaultTimeout((double) PATIENCE.toMillis());
    return page;
  }

  @Override
  public void close() {
    playwright.close();
  }
}
