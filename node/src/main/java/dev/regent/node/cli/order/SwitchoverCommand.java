package dev.regent.node.cli.order;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.Config;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.cli.command.OwnNode;
import dev.regent.node.cli.command.ResultCommand;
import dev.regent.node.cli.command.StartTime;
import dev.regent.node.cli.command.Usage;
import dev.regent.node.report.ChangeRecorder;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.messages.Order;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.MemberRow.Fence;
import dev.regent.protocol.status.PhaseCode;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/**
 * Has the primary hand over, waits until the successor serves clients, and prints how long clients
 * had to wait.
 */
@Command(
    name = "switchover",
    description =
        "Promotes a standby in place of the primary, without losing a commit. The old primary "
            + "becomes its standby.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Run it on any member: docker compose exec arbiter regent switchover.",
      "With --at the command itself waits, and asks the primary when the time has come: ended "
          + "before, it changes nothing.",
      "Exit status: 0 done, 1 refused (nothing was changed) or not finished in time."
    })
public final class SwitchoverCommand extends ResultCommand {
  /** For what may pass: gossip needs some seconds to find a member that has just started. */
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** For a standby that replays what it held back, while clients are served. */
  private static final Duration CATCH_UP = Duration.ofMinutes(10);

  /** Clients wait about as long: who asks the members meanwhile takes processors from them. */
  private static final Duration CHANGE = Duration.ofMillis(600);

  @Option(
      names = "--to",
      paramLabel = "NAME",
      description = "The standby to promote. Default: the one with the most WAL.")
  private @Nullable String to;

  @Option(
      names = "--site",
      paramLabel = "SITE",
      description = "Promote the standby in this site that has the most WAL. Its site then votes.")
  private @Nullable String site;

  @Option(
      names = "--at",
      paramLabel = "TIME",
      description =
          "Wait until then: 03:00, the next one, or 2026-12-24T03:00, in the time zone of the "
              + "machine unless it has an offset, as 2026-12-24T03:00Z.")
  private @Nullable String at;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      defaultValue = "60",
      description = "How long to wait for the new primary. Default: ${DEFAULT-VALUE}")
  private int timeout;

  /** The primary and its epoch. */
  private record PrimaryTerm(String primary, long epoch) {}

  public SwitchoverCommand(Supplier<Config> configuration) {
    super(configuration);
  }

  @Override
  public Integer call() throws InterruptedException {
    Usage.checkSeconds(spec, "--timeout", timeout);
    if (to != null && site != null) {
      throw new ParameterException(spec.commandLine(), "--to and --site exclude each other");
    }
    NodeSettings settings = legibleSettings();
    if (at != null) {
      Instant begin = Usage.time(spec, "--at", at);
      say("waiting until %s; Ctrl-C cancels it".formatted(begin));
      StartTime.await(begin);
    }
    OwnNode node = new OwnNode(settings);
    Optional<ClusterStatus> status = node.status();
    Optional<PrimaryTerm> before = status.map(SwitchoverCommand::promotion);
    if (before.isEmpty()) {
      return notDone("%s does not answer: is its node running?".formatted(settings.me().name()));
    }
    if (site != null) {
      Site chosen = new Site(site);
      to = chosen.standby(status.get()).orElse(null);
      if (to == null) {
        return notDone(chosen.objection(status.get()));
      }
    }
    OrderClient client = new OrderClient(settings);
    Optional<MemberRow> delayed =
        Optional.ofNullable(to)
            .flatMap(status.get()::member)
            .filter(row -> row.replayDelayMillis().isPresent() || row.upstream().isPresent());
    if (delayed.isPresent()) {
      // It replays what it holds back while clients are served.
      Order order = new Order.CatchUp(Usage.member(spec, delayed.get().member()));
      if (client.insist(order, TIMEOUT) instanceof OrderClient.Outcome.Declined declined) {
        return notDone(declined.reason());
      }
      say("%s first gets and replays all WAL".formatted(to));
    }
    OrderClient.Outcome outcome =
        order(client, before.get(), delayed.isPresent() ? CATCH_UP : TIMEOUT);
    return switch (outcome) {
      case OrderClient.Outcome.Declined declined -> notDone(declined.reason());
      case OrderClient.Outcome.Accepted(String sentence, var document) -> {
        say(sentence);
        yield await(node, before.get(), settings);
      }
    };
  }

  private OrderClient.Outcome order(OrderClient client, PrimaryTerm before, Duration patience)
      throws InterruptedException {
    Optional<MemberId> successor = Optional.ofNullable(to).map(name -> Usage.member(spec, name));
    Optional<Epoch> during = Optional.of(new Epoch(before.epoch()));
    return client.insist(new Order.SwitchOver(successor, during), patience);
  }

  private int await(OwnNode node, PrimaryTerm before, NodeSettings settings)
      throws InterruptedException {
    Cancellation cancellation = new Cancellation(settings);
    Thread.sleep(CHANGE);
    Optional<ClusterStatus> told =
        node.await(
            Duration.ofSeconds(timeout),
            status -> status.servingPrimary().isPresent() && !isHandingOver(status, before));
    if (told.isEmpty()) {
      return notDone(
          "accepted, but no new primary serves clients after %d s: regent status says why"
              .formatted(timeout));
    }
    return promotion(told.get()).epoch() > before.epoch()
        ? tell(told.get(), before)
        : notDone(
            cancellation
                .reason(ChangeRecorder.CANCELLED)
                .orElse("cancelled, and the log of %s says why".formatted(before.primary())));
  }

  private static boolean isHandingOver(ClusterStatus status, PrimaryTerm before) {
    return promotion(status).epoch() == before.epoch()
        && status
            .member(before.primary())
            .filter(row -> row.phaseCode() == PhaseCode.HANDING_OVER)
            .isPresent();
  }

  private int tell(ClusterStatus status, PrimaryTerm before) {
    PrimaryTerm after = promotion(status);
    Optional<Long> outage = outage(status, before.primary(), after.primary());
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      ObjectNode told =
          JsonNodeFactory.instance
              .objectNode()
              .put("from", before.primary())
              .put("to", after.primary())
              .put("epoch", after.epoch())
              .put("outageMillis", outage.orElse(null));
      out.println(told);
    } else {
      out.println(
          "%s is now primary (epoch %d); clients were blocked for %s"
              .formatted(
                  after.primary(),
                  after.epoch(),
                  outage
                      .map(millis -> String.format(Locale.ROOT, "%.2f s", millis / 1000.0))
                      .orElse("an unknown time")));
    }
    out.flush();
    if (after.primary().equals(before.primary())) {
      return notDone(
          "no standby took over, and %s is primary again: the logs of the members say why"
              .formatted(after.primary()));
    }
    boolean asWished = to == null || to.equals(after.primary());
    return asWished ? ExitStatus.OK : notDone("another member than %s took over".formatted(to));
  }

  /**
   * From when the old primary blocked client access to when the new one opened it, each by its own
   * clock.
   */
  private static Optional<Long> outage(ClusterStatus status, String from, String to) {
    Optional<Fence> blocked = fence(status, from).filter(fence -> !fence.open());
    return fence(status, to)
        .filter(Fence::open)
        .flatMap(opened -> blocked.map(it -> it.movedMillisAgo() - opened.movedMillisAgo()))
        .map(millis -> Math.max(0, millis));
  }

  private static Optional<Fence> fence(ClusterStatus status, String member) {
    return status.member(member).flatMap(MemberRow::fence);
  }

  private static PrimaryTerm promotion(ClusterStatus status) {
    return new PrimaryTerm(status.recordedPrimary(), status.recordedEpoch());
  }
}
