package dev.regent.node.cli.admin;

import com.typesafe.config.Config;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.cli.command.NodeClient;
import dev.regent.node.cli.command.ResultCommand;
import dev.regent.node.cli.command.Usage;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.messages.OperatorCommand;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/** Pauses or resumes automatic failover, and waits until a majority has stored the change. */
@Command(mixinStandardHelpOptions = true)
public final class PauseCommand extends ResultCommand {
  private static final String IGNORE_OTHER_SITE = "--ignore-other-site";

  private final boolean pause;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "How long to wait for the change to take effect. Default: ${DEFAULT-VALUE}")
  private int timeout = 30;

  private PauseCommand(Supplier<Config> configuration, boolean pause) {
    super(configuration);
    this.pause = pause;
  }

  /** Returns the specification of {@code regent pause}. */
  public static CommandSpec pause(Supplier<Config> configuration) {
    return command(
        new PauseCommand(configuration, true),
        "pause",
        "Pauses automatic failover: no standby is promoted, and every PostgreSQL is left as it "
            + "is.",
        "The primary keeps accepting clients. The pause survives restarts and"
            + " lasts until you run regent resume.");
  }

  /** Returns the specification of {@code regent resume}. */
  public static CommandSpec resume(Supplier<Config> configuration) {
    return command(
            new PauseCommand(configuration, false),
            "resume",
            "Resumes automatic failover after a pause.",
            "If the primary is gone, a standby that has every acknowledged commit is promoted now.")
        .addOption(
            OptionSpec.builder(IGNORE_OTHER_SITE)
                .type(boolean.class)
                .initialValue(false)
                .description(
                    "Elect a primary although another site has not answered. Use it only if you are"
                        + " sure that no other site was promoted.")
                .build());
  }

  private static CommandSpec command(PauseCommand command, String name, String... description) {
    CommandSpec spec = CommandSpec.forAnnotatedObject(command).name(name);
    spec.usageMessage()
        .description(description)
        .footer(
            "",
            "Run this command on any member.",
            "Exit status: 0 done, 1 refused or not done in time.");
    return spec;
  }

  @Override
  public Integer call() throws InterruptedException {
    Usage.checkSeconds(spec, "--timeout", timeout);
    NodeSettings settings = settingsIgnoringErrors();
    OperatorCommand request =
        pause
            ? new OperatorCommand.Pause()
            : new OperatorCommand.Resume(spec.findOption(IGNORE_OTHER_SITE).<Boolean>getValue());
    Optional<String> failure =
        new NodeClient(settings)
            .sendUntilRecorded(
                request, told -> told.isPaused() == pause, Duration.ofSeconds(timeout));
    if (failure.isPresent()) {
      return notDone(failure.get());
    }
    printJson(new Output(pause));
    say(
        pause
            ? "paused: no automatic failover until regent resume"
            : settings.failover() == NodeSettings.Failover.MANUAL
                ? "resumed: failover stays manual"
                : "resumed: failover is automatic again");
    return ExitStatus.OK;
  }

  /** The output of {@code --json}. */
  record Output(boolean paused) {}
}
