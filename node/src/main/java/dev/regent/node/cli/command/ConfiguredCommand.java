package dev.regent.node.cli.command;

import com.typesafe.config.Config;
import dev.regent.node.addresses.AddressFile;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.SettingsReader;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A command that reads this member's configuration. */
public abstract class ConfiguredCommand implements Callable<Integer> {
  protected final Supplier<Config> configuration;

  /** Set by picocli. */
  @Spec protected CommandSpec spec = CommandSpec.create();

  protected ConfiguredCommand(Supplier<Config> configuration) {
    this.configuration = configuration;
  }

  /** Reads and validates the configuration. */
  protected NodeSettings settings() {
    return withAddresses(SettingsReader.read(configuration.get()));
  }

  /**
   * Reads the configuration for a command that only needs the members' addresses. An error is
   * printed but does not stop the command, because running nodes still use their earlier
   * configuration.
   */
  protected NodeSettings settingsIgnoringErrors() {
    SettingsReader.Lenient legible = SettingsReader.readLeniently(configuration);
    legible
        .mistake()
        .ifPresent(
            mistake -> {
              PrintWriter err = spec.commandLine().getErr();
              ErrorOutput.printConfigurationError(err, mistake);
              err.println(
                  "Running nodes keep their current configuration, but no node can start"
                      + " until this is fixed.");
              err.flush();
            });
    return withAddresses(legible.settings());
  }

  /** Lets the command reach the members at the addresses that the local node has stored. */
  private static NodeSettings withAddresses(NodeSettings settings) {
    new AddressFile(settings.witnessDirectory()).restore();
    return settings;
  }

  /** Prints one line: JSON for programs, or a sentence. */
  protected void print(Object line) {
    CommandOutput.line(spec, line);
  }

  /** Reports that the local node has not answered, and returns the exit status. */
  protected int nodeDoesNotAnswer(NodeSettings settings) {
    return notDone("%s does not answer: is its node running?".formatted(settings.me().name()));
  }

  /** Prints why the command failed, and returns the exit status. */
  protected int notDone(String reason) {
    return ExitStatus.notDone(spec, reason);
  }

  /** Returns the exception that reports wrong usage. */
  protected ParameterException usageError(String mistake) {
    return new ParameterException(spec.commandLine(), mistake);
  }
}
