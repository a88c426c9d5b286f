package dev.regent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.SpeedLimit;
import dev.regent.testing.Timed;
import dev.regent.testing.cluster.RunningWriter;
import dev.regent.testing.cluster.WriterReport;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests what an operator sees in a browser when the primary, which also serves the web UI, fails.
 */
@OnContainers
@Area("clients")
final class WebUiIT {
  private static final Duration RIGHT_WITHIN = Duration.ofSeconds(1);

  /** The web UI changes a summary line at most this often, and the election has just changed it. */
  private static final Duration CALM = Duration.ofSeconds(1);

  /** A script that records the first summary line every half second. */
  private static final String REMEMBER =
      """
      () => {
        window.said = [];
        setInterval(() => window.said.push(
            [Date.now(), document.querySelector('#summary dd').textContent]), 500);
      }""";

  private static final String LATE_ENTRY =
      """
      {"silent": [], "entries": [{"number": 1000000, "at": "2099-01-01T00:00:00Z",
        "member": "arbiter", "kind": "finding", "sentence": "a late problem"}]}""";

  @Test
  @Timed
  void theWebUiOfAKilledPrimaryShowsItsSuccessor(ContainerCluster cluster) {
    cluster.redundant(CommitLevel.REMOTE_APPLY);
    Member old = cluster.primary();
    Member next = old.partner();
    List<String> errors = new ArrayList<>();
    try (Browser browser = Browser.start(new Await())) {
      Page page = browser.open("http://localhost:%d/".formatted(old.managementPort()));
      page.onPageError(errors::add);
      RunningWriter run = cluster.write();
      shows(page, "Primary", old + ", accepts clients");
      shows(page, "Commits", "safe, each waits for " + next);
      shows(page, "If it fails", next + " takes over in about 1 s; no commit is lost");
      page.waitForSelector("#links .wal");
      page.screenshot(new Page.ScreenshotOptions().setPath(Output.file("page", "page.png")));

      page.evaluate(REMEMBER);
      Instant killed = Instant.now();
      cluster.kill(old);
      shows(page, "Primary", next + ", accepts clients");
      Instant shown = Instant.now();
      Instant served = cluster.awaitLogLine(next, killed, "accepting client connections");
      Output.measured(
          "failover: from the first client to the page that shows it",
          Duration.between(served, shown),
          RIGHT_WITHIN.plus(CALM));
      shows(page, "If it fails", "failover is not possible: no standby is in sync");
      listsTheStoppedMemberFirst(page, old);
      page.click("#timeline .failover summary");
      page.waitForSelector("#timeline .failover td");

      run.awaitWrites();
      cluster.start(old);
      cluster.awaitRedundant();
      shows(page, "If it fails", old + " takes over in about 1 s; no commit is lost");
      WriterReport report = run.finish().assertNothingLost();
      assertThat(summaryLines(page, Optional.of(shown), Optional.of(Instant.now())))
          .contains(next + ", accepts clients")
          .doesNotContain(old + ", accepts clients");
      if (SpeedLimit.isEnforced()) {
        assertRightWithinASecond(page, report, old, next);
      }
    }
    assertThat(errors).isEmpty();
  }

  /** A node that has just started records a problem long after the status has shown it. */
  @Test
  void theHistoryShowsALateEntryAlthoughTheStatusIsUnchanged(ContainerCluster cluster) {
    cluster.redundant(CommitLevel.REMOTE_APPLY);
    AtomicInteger requests = new AtomicInteger();
    try (Browser browser = Browser.start(new Await())) {
      Page page =
          browser.open("http://localhost:%d/".formatted(cluster.primary().managementPort()));
      page.route(
          "**/regent/histories",
          route -> {
            // The requests that follow a change of the status must miss the entry.
            if (requests.incrementAndGet() <= 3) {
              route.resume();
            } else {
              route.fulfill(new Route.FulfillOptions().setBody(LATE_ENTRY));
            }
          });

      page.waitForSelector("#timeline > .finding:has-text('a late problem')");
    }
  }

  private static void assertRightWithinASecond(
      Page page, WriterReport report, Member old, Member next) {
    assertThat(
            summaryLines(
                page,
                report.lastAcknowledgedBy(old.writerAddress()),
                report.firstAcknowledgedBy(next.writerAddress())))
        .as("while nobody could write")
        .noneMatch(text -> text.endsWith(", accepts clients"));
    Optional<Instant> calm =
        report.firstAcknowledgedBy(next.writerAddress()).map(at -> at.plus(CALM));
    assertThat(summaryLines(page, calm, Optional.of(Instant.now())))
        .as("while clients wrote")
        .isNotEmpty()
        .allMatch(text -> text.endsWith(", accepts clients"));
  }

  /** The root cause and its advice must be on a phone's first screen too. */
  private static void listsTheStoppedMemberFirst(Page page, Member stopped) {
    page.waitForSelector(
        "#problems > li:first-child:has-text('%s: does not answer')".formatted(stopped));
    page.waitForSelector("#problems > li:first-child li:has-text('[NO_SYNC_STANDBY]')");
    page.waitForSelector("#members .primary .reaches:has-text('all except %s')".formatted(stopped));
    page.waitForSelector("#switch-over:disabled");
    page.waitForSelector("#timeline > .finding");
    page.setViewportSize(390, 844);
    var remedy = page.locator("#problems > li:first-child > .remedy").boundingBox();
    assertThat(Objects.requireNonNull(remedy).y).isLessThan(844);
    // A scroll bar may take a part of the width.
    assertThat(page.evaluate("document.documentElement.scrollWidth <= 390")).isEqualTo(true);
    page.setViewportSize(1000, 560);
  }

  /**
   * Returns the texts of the first summary line between these times, except in the first second.
   */
  private static List<String> summaryLines(
      Page page, Optional<Instant> from, Optional<Instant> until) {
    long begin = from.orElseThrow().plus(RIGHT_WITHIN).toEpochMilli();
    long end = until.orElseThrow().toEpochMilli();
    return Stream.of(page.evaluate("window.said"))
        .flatMap(all -> ((List<?>) all).stream())
        .map(each -> (List<?>) each)
        .filter(each -> ((Number) each.get(0)).longValue() > begin)
        .filter(each -> ((Number) each.get(0)).longValue() < end)
        .map(each -> String.valueOf(each.get(1)))
        .toList();
  }

  private static void shows(Page page, String title, String text) {
    page.locator("#summary div")
        .filter(new com.microsoft.playwright.Locator.FilterOptions().setHasText(title))
        .filter(new com.microsoft.playwright.Locator.FilterOptions().setHasText(text))
        .waitFor();
  }
}
