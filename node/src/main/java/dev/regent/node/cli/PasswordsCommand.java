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
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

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
    NodeSettings settings = settings();
    if (settings.me().role() != Role.DATA) {
      return notDone("%s is an arbiter and has no database".formatted(settings.me().name()));
    }
    try {
      Passwords passwords = new Passwords(settings.postgres());
      Passwords.Outcome outcome = passwords.apply(allowWithdrawn);
      say(sentence(outcome));
      passwords.awaitStandbys(CONFIRMATION_TIMEOUT);
      printJson(outcome);
      return ExitStatus.OK;
    } catch (PostgresException | IOException e) {
      return notDone(Failures.describe(e));
    }
  }

  private static String sentence(Passwords.Outcome outcome) {
    String done =
        outcome.changed().isEmpty()
            ? "Nothing to change: all passwords already match the secrets directory."
            : "Passwords changed: " + String.join(", ", outcome.changed());
    return outcome.missing().isEmpty()
        ? done
        : "%s%nSkipped roles that no longer exist: %s"
            .formatted(done, String.join(", ", outcome.missing()));
  }
}
