package dev.regent.node.cli;

import com.typesafe.config.Config;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.cli.command.ResultCommand;
import dev.regent.node.postgres.roles.Passwords;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.runtime.Failures;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.values.Member.Role;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Sets the passwords on the running primary to those in the secrets directory. */
@Command(
    name = "passwords",
    description = {
      "Sets the passwords of the roles postgres, replicator, rewind and app to"
          + " those in the secrets directory.",
      "Existing sessions and replication are not interrupted. First put the new"
          + " passwords into that directory on every data member. On servers, regent setup"
          + " --passwords applies the primary's files and copies them to the other members."
    },
    mixinStandardHelpOptions = true,
    footer = {"", "Run this command on the primary.", "Exit status: 0 done, 1 failed."})
final class PasswordsCommand extends ResultCommand {
  /** Long enough for the primary to stop waiting for a standby that has failed. */
  private static final Duration CONFIRMATION_TIMEOUT = Duration.ofSeconds(30);

  @Parameters(
      paramLabel = "ROLE",
      description =
          "Set only the passwords of these roles, and replace a password that was set with SQL."
              + " By default, postgres and app keep such a password until you change their file.")
  private List<String> roles = new ArrayList<>();

  @Option(
      names = "--allow-withdrawn",
      description =
          "Also set a password that an earlier change has replaced. Without this option such a"
              + " password is rejected, because it usually comes from an outdated file.")
  private boolean allowWithdrawn;

  PasswordsCommand(Supplier<Config> configuration) {
    super(configuration);
  }

  @Override
  public Integer call() {
    if (!Passwords.ROLES.containsAll(roles)) {
      throw new ParameterException(
          spec.commandLine(), "ROLE must be one of " + String.join(", ", Passwords.ROLES));
    }
    NodeSettings settings = settings();
    if (settings.me().role() != Role.DATA) {
      return notDone("%s is an arbiter and has no database".formatted(settings.me().name()));
    }
    try {
      Passwords passwords = new Passwords(settings.postgres());
      Passwords.Outcome outcome =
          roles.isEmpty()
              ? passwords.apply(allowWithdrawn)
              : passwords.apply(roles, allowWithdrawn);
      say(sentence(outcome));
      passwords.awaitStandbys(CONFIRMATION_TIMEOUT);
      printJson(outcome);
      return ExitStatus.OK;
    } catch (PostgresException | IOException e) {
      return notDone(Failures.describe(e));
    }
  }

  private String sentence(Passwords.Outcome outcome) {
    List<String> lines = new ArrayList<>();
    if (!outcome.changed().isEmpty()) {
      lines.add("Passwords changed: " + String.join(", ", outcome.changed()));
    } else if (roles.isEmpty() && outcome.kept().isEmpty()) {
      lines.add("Nothing to change: all passwords already match the secrets directory.");
    } else {
      lines.add("Nothing to change.");
    }
    for (String role : outcome.kept()) {
      lines.add(
          ("The role %1$s keeps its password, which was set with SQL. To replace it with the one in"
                  + " the secrets directory, run regent passwords %1$s")
              .formatted(role));
    }
    if (!outcome.missing().isEmpty()) {
      lines.add("Skipped roles that no longer exist: " + String.join(", ", outcome.missing()));
    }
    return String.join(System.lineSeparator(), lines);
  }
}
