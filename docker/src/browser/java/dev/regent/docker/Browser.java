package dev.regent.docker;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.PlaywrightException;
import dev.regent.testing.Await;
import dev.regent.testing.cluster.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * Chromium in a container on this host's network, so it reaches members like an operator's browser.
 */
final class Browser implements AutoCloseable {
  private static final Path RECIPE = Path.of("src/browser/browser.Dockerfile");
  private static final String ADDRESS = "http://127.0.0.1:9222";
  private static final Duration DEADLINE = Duration.ofMinutes(10);

  private final String container;
  private final Playwright playwright;
  private final com.microsoft.playwright.Browser browser;

  private Browser(
      String container, Playwright playwright, com.microsoft.playwright.Browser browser) {
    this.container = container;
    this.playwright = playwright;
    this.browser = browser;
  }

  static Browser start(Await await) {
    String tag = Compose.PROJECT + "-browser";
    Program.build(DEADLINE, RECIPE, tag);
    String container = Program.docker("run", "--detach", "--rm", "--network=host", tag);
    Playwright playwright =
        Playwright.create(
            new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
    return new Browser(
        container,
        playwright,
        await.present("the browser answers", DEADLINE, () -> connect(playwright)));
  }

  private static Optional<com.microsoft.playwright.Browser> connect(Playwright playwright) {
    try {
      return Optional.of(playwright.chromium().connectOverCDP(ADDRESS));
    } catch (PlaywrightException e) {
      return Optional.empty();
    }
  }

  Page open(String address) {
    Page page =
        browser
            .newContext(
                new com.microsoft.playwright.Browser.NewContextOptions().setViewportSize(1000, 560))
            .newPage();
    page.setDefaultTimeout((double) TestCluster.TIMEOUT.toMillis());
    page.navigate(address);
    return page;
  }

  @Override
  public void close() {
    playwright.close();
    Program.docker("rm", "--force", container);
  }
}
