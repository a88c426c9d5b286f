package dev.regent.node.postgres;

import dev.regent.core.values.Health;
import dev.regent.node.addon.api.ServerExtension;
import dev.regent.node.postgres.api.Upstream;
import dev.regent.node.postgres.api.WalUsage;
import dev.regent.node.postgres.process.Calls;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Checks the running server without changing it. {@code Postgres} documents the methods. */
final class Diagnostics {
  private final PostgresSettings settings;
  private final PostgresComponents components;

  Diagnostics(PostgresSettings settings, PostgresComponents components) {
    this.settings = settings;
    this.components = components;
  }

  CompletionStage<Health> probe() {
    return Calls.repeat(
        "checking PostgreSQL", settings.probeDeadline().multipliedBy(5), components.probes::probe);
  }

  CompletionStage<List<Finding>> caveats() {
    return Calls.call(
        "looking for settings under which commits may be lost",
        Timeouts.SHORT,
        () -> {
          List<Finding> all = new ArrayList<>(components.savedWal.caveats());
          if (!components.postmaster.runs()) {
            return all;
          }
          all.addAll(components.damagedFiles.caveats(components.sessions));
          all.addAll(components.caveats.now());
          all.addAll(components.mainFile.caveats());
          all.addAll(components.archiveCheck.caveats());
          all.addAll(components.missingLocales.caveats());
          return all;
        });
  }

  Optional<Finding> loginProblem() {
    // A standby that was started with a lower max_connections (or a related limit) than its primary
    // is expected to reject logins. LowerLimits already reports that state.
    return components.postmaster.runs() && components.lowerLimits.finding().isEmpty()
        ? components.sessions.loginProblem()
        : Optional.empty();
  }

  boolean refusesLogins() {
    return components.postmaster.runs() && components.sessions.refusesLogins();
  }

  Optional<Finding> settingsProblem() {
    String reason = components.configuration.setAside();
    return reason.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Finding.warning(
                ProblemCode.SETTINGS_REJECTED,
                "PostgreSQL runs with the settings of its last start, not with those in"
                    + " application.conf: "
                    + reason,
                "correct regent.postgres in application.conf, then run regent reload"));
  }

  List<Finding> standbyProblems() {
    return Stream.concat(
            components.replayConflicts.finding().stream(),
            components.lowerLimits.finding().stream())
        .toList();
  }

  CompletionStage<List<List<String>>> ask(String query) {
    return Calls.call("running a diagnostic query", Timeouts.SHORT, () -> rows(query));
  }

  private List<List<String>> rows(String query)
      throws SQLException, IOException, InterruptedException {
    return components.postmaster.runs()
        ? components.questions.ask(query, Session.Reader::texts)
        : List.of();
  }

  CompletionStage<List<Finding>> passwordProblems(Optional<Upstream> primary) {
    return Calls.call(
        "comparing the passwords",
        Timeouts.SHORT,
        () -> components.passwordCheck.findings(this::rows, primary));
  }

  List<MemberStatus.Slot> logicalSlots() {
    List<MemberStatus.Slot> slots = components.slotStatus.slots();
    return slots.isEmpty() || components.postmaster.runs() ? slots : List.of();
  }

  CompletionStage<WalUsage> walUsage() {
    return Calls.call(
        "reading the state of replication slots and archiving",
        Timeouts.SHORT,
        () -> components.postmaster.runs() ? described(components.walUsage.ask()) : WalUsage.NONE);
  }

  private WalUsage described(WalUsage usage) {
    Optional<WalUsage.Archive> archive = usage.archive();
    for (ServerExtension extension : components.extensions) {
      archive = archive.map(extension::describe);
    }
    return new WalUsage(usage.slots(), archive, usage.holders(), usage.databases());
  }
}
