package dev.regent.node.cli.view;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.Config;
import dev.regent.node.cli.command.ConfiguredCommand;
import dev.regent.node.cli.command.HistoryClient;
import dev.regent.node.cli.command.MemberAddresses;
import dev.regent.node.cli.command.MemberHttp;
import dev.regent.node.cli.command.NodeClient;
import dev.regent.node.cli.command.Terminal;
import dev.regent.node.http.TimeLineRoutes.TimeLine;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Threads;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.MemberClient;
import dev.regent.protocol.MemberClient.Answer;
import dev.regent.protocol.status.ClusterStatus;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

/** Shows the cluster's status continuously, with the latest events. */
@Command(
    name = "watch",
    description = {
      "Shows the cluster's status as it changes, and the latest events, until interrupted.",
      "If the output is not a terminal, it prints the status when one of its first three lines changes."
    },
    mixinStandardHelpOptions = true)
public final class WatchCommand extends ConfiguredCommand {
  private static final Duration PERIOD = Duration.ofMillis(500);
  private static final int EVENTS = 6;

  private final Deque<String> events = new ArrayDeque<>();

  public WatchCommand(Supplier<Config> configuration) {
    super(configuration);
  }

  @Override
  public Integer call() throws InterruptedException {
    return watch(settingsIgnoringErrors(), spec.commandLine().getOut());
  }

  /** Shows the status until the process is interrupted. Never returns. */
  int watch(NodeSettings settings, PrintWriter out) throws InterruptedException {
    MemberClient<ClusterStatus> client = MemberHttp.of(settings).status(NodeClient.DEADLINE);
    Map<String, String> addresses = MemberAddresses.known(settings);
    Threads.platform("events", () -> follow(new HistoryClient(settings)));
    if (Terminal.isAttached()) {
      Terminal terminal = Terminal.take(out);
      while (true) {
        terminal.draw(render(MemberAddresses.first(client, addresses), Terminal.colours()));
        Deadline.pause(PERIOD);
      }
    }
    List<?> shown = List.of();
    while (true) {
      Answer<ClusterStatus> answer = MemberAddresses.first(client, addresses);
      List<?> next = comparableState(answer);
      if (!next.equals(shown)) {
        out.println(render(answer, false));
        out.flush();
        shown = next;
      }
      Deadline.pause(PERIOD);
    }
  }

  private static List<?> comparableState(Answer<ClusterStatus> answer) {
    return switch (answer) {
      case Answer.Received<ClusterStatus>(String text, ClusterStatus status) -> status.summary();
      case Answer.Missing<ClusterStatus> missing -> List.of("silent");
    };
  }

  private String render(Answer<ClusterStatus> answer, boolean colours) {
    String status =
        switch (answer) {
          case Answer.Received<ClusterStatus>(String text, ClusterStatus told) ->
              new StatusTable(told, colours).render();
          case Answer.Missing<ClusterStatus>(String why, boolean isSlow) ->
              "No member answers: " + why + "\n";
        };
    synchronized (events) {
      return status
          + "\n"
          + events.stream().map(event -> event + "\n").collect(Collectors.joining());
    }
  }

  private void follow(HistoryClient history) {
    try {
      TimeLine known = history.read();
      known.entries().forEach(this::add);
      history.follow(known, this::add);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void add(JsonNode event) {
    synchronized (events) {
      events.addLast(HistoryLine.of(event));
      if (events.size() > EVENTS) {
        events.removeFirst();
      }
    }
  }
}
