package dev.regent.node.cli.view;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.regent.core.report.Change;
import dev.regent.node.cli.command.HistoryClient;
import dev.regent.node.cli.command.MemberHttp;
import dev.regent.node.http.HistoryRoutes;
import dev.regent.node.http.Pages;
import dev.regent.node.http.TimeLineRoutes.TimeLine;
import dev.regent.node.observation.history.History;
import dev.regent.protocol.values.MemberId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HistoryClientTest {
  @TempDir private Path folder;
  private final List<History> histories = new ArrayList<>();

  /** Otherwise the histories would write while their directory is being deleted. */
  @AfterEach
  void end() {
    assertThat(histories).allMatch(history -> history.awaitSaved(Duration.ofSeconds(20)));
  }

  @Test
  void theHistoriesOfAllMembersAreMergedAndUnreachableMembersAreNamed() throws Exception {
    History one = history("pg-1");
    History two = history("pg-2");
    try (Pages first = Pages.open(new HistoryRoutes(one).routes());
        Pages second = Pages.open(new HistoryRoutes(two).routes())) {
      add(one, "clients are let in");
      add(two, "clients are blocked");
      add(one, "clients are let in again");
      HistoryClient client =
          new HistoryClient(
              new MemberHttp("", Optional.empty(), Optional.empty()),
              new TreeMap<>(
                  Map.of(
                      "pg-1", "127.0.0.1:" + first.port(),
                      "pg-2", "127.0.0.1:" + second.port(),
                      "pg-3", "127.0.0.1:1")),
              Duration.ofMinutes(1));

      TimeLine all = client.read();

      assertThat(all.entries())
          .extracting(entry -> entry.path("sentence").asText())
          .containsExactly("clients are let in", "clients are blocked", "clients are let in again");
      assertThat(all.silent()).containsExactly("pg-3");

      BlockingQueue<JsonNode> next = new LinkedBlockingQueue<>();
      Thread follower = Thread.ofVirtual().start(() -> follow(client, all, next));
      add(two, "clients are let in here");
      JsonNode entry = next.poll(30, TimeUnit.SECONDS);
      follower.interrupt();
      assertThat(entry).isNotNull();
      assertThat(HistoryLine.of(entry)).contains("pg-2", "access", "clients are let in here");
    }
  }

  private static void follow(HistoryClient client, TimeLine known, BlockingQueue<JsonNode> to) {
    try {
      client.follow(known, to::add);
    } catch (InterruptedException e) {
      // The test is over.
    }
  }

  private History history(String member) throws Exception {
    histories.add(new History(new MemberId(member), Files.createDirectory(folder.resolve(member))));
    return histories.getLast();
  }

  /** Adds an entry and waits for it. No two entries have the same timestamp. */
  private static void add(History history, String sentence) throws InterruptedException {
    BlockingQueue<String> added = new LinkedBlockingQueue<>();
    history.followNew(entry -> !added.add(entry.json()));
    TimeUnit.MILLISECONDS.sleep(2);
    history.add(new Change(Change.Kind.ACCESS, sentence, Map.of("open", true)));
    assertThat(added.poll(20, TimeUnit.SECONDS)).isNotNull();
  }

  @Test
  void anExpandedFailoverShowsItsStagesAndVotes() throws Exception {
    History history = history("pg-2");
    BlockingQueue<String> added = new LinkedBlockingQueue<>();
    history.followNew(entry -> added.add(entry.json()));
    history.add(
        new Change(
            Change.Kind.FAILOVER,
            "pg-2 is primary",
            Map.of(
                "votes", List.of("arbiter", "pg-2"), "stagesMillis", Map.of("firstWrite", 20L))));

    String json = added.poll(20, TimeUnit.SECONDS);
    assertThat(HistoryLine.opened(new ObjectMapper().readTree(json)))
        .endsWith(
            """
            failover   pg-2 is primary
                stages: first write 20 ms
                votes:  arbiter, pg-2""");
  }
}
