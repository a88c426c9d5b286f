package dev.regent.node.cli.admin;

import com.typesafe.config.Config;
import dev.regent.node.cli.command.CommandOutput;
import dev.regent.node.cli.command.Confirmation;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.cli.command.Force;
import dev.regent.node.cli.command.NodeClient;
import dev.regent.node.cli.command.Outcome;
import dev.regent.node.cli.command.ResultCommand;
import dev.regent.node.cli.command.Usage;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.PhaseCode;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Forces a promotion when no majority is available. The operator must confirm that the unreachable
 * members are powered off.
 */
@Command(
    name = "promote",
    description = {
      "Forces the promotion of a standby when a majority of the voting members"
          + " is destroyed or certainly powered off.",
      "Commits that the lost members acknowledged and this standby has not received are lost."
    },
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "If a whole site is lost, run regent promote --site NAME. It estimates the"
          + " data loss and asks for confirmation.",
      "Make sure that the members you name with --off are powered off. A member"
          + " that is still running could keep accepting writes alongside the new"
          + " primary (split brain).",
      "Members that come back later become standbys of the new primary.",
      "Run this command on a surviving member.",
      "With replication.strict the new primary blocks clients until a standby is in sync.",
      "Exit status: 0 done, 1 refused (nothing was changed) or not finished in time, 2 not "
          + "confirmed."
    })
public final class PromoteCommand extends ResultCommand {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** The status shows a member that has just failed as reachable for less than this time. */
  private static final Duration UNREACHABLE_TIMEOUT = Duration.ofSeconds(5);

  @Parameters(paramLabel = "NAME", arity = "0..1", description = "The standby to promote.")
  private String name = "";

  @Option(
      names = "--site",
      paramLabel = "SITE",
      description =
          "Instead of NAME: promote the standby in this site that has the most WAL,"
              + " preferring one without a delay.")
  private @Nullable String site;

  @Option(
      names = "--accept-data-loss",
      description =
          "Accept that acknowledged commits may be lost without clients being told."
              + " Required, unless you use --site and confirm at the prompt.")
  private boolean acceptDataLoss;

  @Option(
      names = "--off",
      paramLabel = "NAME",
      split = ",",
      description =
          "A comma-separated list of all members that do not answer. By listing them, you"
              + " confirm that they are powered off. Without this option you are prompted.")
  private @Nullable List<String> off;

  public PromoteCommand(Supplier<Config> configuration) {
    super(configuration);
  }

  @Override
  public Integer call() throws InterruptedException {
    if (name.isEmpty() == (site == null)) {
      throw usageError("specify either the standby to promote or --site");
    }
    if (!acceptDataLoss && (site == null || off != null)) {
      throw usageError("--accept-data-loss is required: this promotion may lose commits");
    }
    NodeSettings settings = settingsIgnoringErrors();
    NodeClient node = new NodeClient(settings);
    Optional<ClusterStatus> before = node.status();
    if (before.isPresent() && off == null) {
      // The prompt must also name the members that failed just before this command began.
      before = node.await(UNREACHABLE_TIMEOUT, PromoteCommand::isAlone).or(node::status);
    }
    if (before.isEmpty()) {
      return nodeDoesNotAnswer(settings);
    }
    if (site != null) {
      Site chosen = new Site(site);
      Optional<String> standby = chosen.standby(before.get());
      if (standby.isEmpty()) {
        return notDone(chosen.objection(before.get()));
      }
      name = standby.get();
    }
    Set<String> silent = Force.silent(before.get());
    Optional<Set<String>> confirmed =
        confirmed(silent, before.get().member(name).flatMap(MemberRow::loss).orElse(""));
    if (confirmed.isEmpty()) {
      return ExitStatus.USAGE;
    }
    if (!confirmed.get().equals(silent)) {
      silent =
          node.await(UNREACHABLE_TIMEOUT, told -> Force.silent(told).equals(confirmed.get()))
              .or(node::status)
              .map(Force::silent)
              .orElse(silent);
    }
    if (!confirmed.get().equals(silent)) {
      return notDone(
          ("your list does not match (confirmed as off: %s; not answering: %s). Nothing was "
                  + "changed: --off must name exactly the members that do not answer")
              .formatted(names(confirmed.get()), names(silent)));
    }
    // A member without a witness record neither votes nor runs PostgreSQL, like one that is off.
    Set<String> absent = new TreeSet<>(silent);
    node.status().stream()
        .flatMap(status -> status.members().stream())
        .filter(row -> row.lacksRecord() && !row.member().equals(name))
        .forEach(row -> absent.add(row.member()));
    Outcome outcome =
        node.sendWithRetries(Force.promotion(Usage.member(spec, name).name(), absent), TIMEOUT);
    return switch (outcome) {
      case Outcome.Declined declined -> notDone(declined.reason());
      case Outcome.Accepted(String sentence, var document) -> {
        say(sentence);
        yield await(node, settings.replication().strict());
      }
    };
  }

  /**
   * Returns the members that the operator confirms as powered off, by {@code --off} or at a prompt.
   * Returns empty if the operator does not confirm. The operator has to be asked because Regent
   * cannot detect whether an unreachable member is powered off.
   */
  private Optional<Set<String>> confirmed(Set<String> silent, String loss) {
    if (off != null) {
      return Optional.of(
          off.stream()
              .map(String::strip)
              .filter(each -> !each.isEmpty())
              .collect(Collectors.toCollection(TreeSet::new)));
    }
    if (silent.isEmpty()) {
      return confirmedByName(loss);
    }
    String typed = asked(silent, loss);
    if (typed.isEmpty()) {
      CommandOutput.error(
          spec,
          ("regent: not confirmed, nothing was changed. Make sure that these members are off: %s. "
                  + "Then confirm it with --off %s")
              .formatted(names(silent), String.join(",", silent)));
      return Optional.empty();
    }
    return Optional.of(new TreeSet<>(Arrays.asList(typed.split("[\\s,]+"))));
  }

  /**
   * Asks the operator to confirm by typing the name of the member to promote. This prompt is used
   * when all members answer, so that there are no powered-off members to name.
   */
  private Optional<Set<String>> confirmedByName(String loss) {
    String question =
        (loss.isEmpty() ? "" : "%s: %s.%n".formatted(name, loss))
            + "All members answer. To promote %s by force, type its name:".formatted(name);
    if (Confirmation.ask(spec, question).equals(name)) {
      return Optional.of(Set.of());
    }
    CommandOutput.error(
        spec, "regent: not confirmed, nothing was changed. In a script, confirm with --off ''");
    return Optional.empty();
  }

  private String asked(Set<String> silent, String loss) {
    return Confirmation.ask(
        spec,
        (loss.isEmpty() ? "" : "%s: %s.%n".formatted(name, loss))
            + ("These members do not answer: %s.%nA member that is still running could"
                    + " keep accepting writes alongside %s (split brain), and those writes would"
                    + " be lost.%nMake sure that they are powered off, then type their names to"
                    + " confirm:")
                .formatted(names(silent), name));
  }

  private int await(NodeClient node, boolean strict) throws InterruptedException {
    Predicate<ClusterStatus> ready =
        told -> isPrimary(told) && (strict || told.servingPrimary().isPresent());
    Optional<ClusterStatus> done = node.await(TIMEOUT, ready);
    while (done.isEmpty() && node.status().filter(this::isPromoting).isPresent()) {
      say("%s is still replaying WAL; its log shows the progress".formatted(name));
      done = node.await(TIMEOUT, ready);
    }
    if (done.isEmpty()) {
      return notDone(
          ("accepted, but %s does not accept clients after %d s: check regent status"
                  + " and the log of its node")
              .formatted(name, TIMEOUT.toSeconds()));
    }
    boolean serves = done.filter(told -> told.servingPrimary().isPresent()).isPresent();
    Optional<String> loss = done.get().member(name).flatMap(MemberRow::loss);
    printJson(new Promoted(name, serves, loss));
    loss.ifPresent(
        it -> say("%s has replayed the WAL that it could fetch: %s".formatted(name, it)));
    say(
        serves
            ? "%s is now primary and accepts clients".formatted(name)
            : ("%s is now primary, but blocks clients until a standby is in sync"
                    + " (replication.strict): start another member, or add one with regent add")
                .formatted(name));
    return ExitStatus.OK;
  }

  private boolean isPromoting(ClusterStatus status) {
    return status.member(name).filter(row -> row.phaseCode() == PhaseCode.PROMOTING).isPresent();
  }

  private boolean isPrimary(ClusterStatus status) {
    return status.recordedPrimary().equals(name)
        && status.member(name).filter(MemberRow::isPrimary).isPresent();
  }

  private static boolean isAlone(ClusterStatus status) {
    return Force.silent(status).size() == status.members().size() - 1;
  }

  private static String names(Set<String> members) {
    return members.isEmpty() ? "none" : String.join(", ", members);
  }

  record Promoted(String primary, boolean acceptsClients, Optional<String> loss) {}
}
