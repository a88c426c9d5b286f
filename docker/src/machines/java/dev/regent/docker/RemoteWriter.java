package dev.regent.docker;

import dev.regent.testing.cluster.RunningWriter;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Starts the package's writer on a machine without a database. */
final class RemoteWriter {
  private RemoteWriter() {}

  /** Starts writing to whichever of these machines is the primary, and waits for the first rows. */
  static RunningWriter start(Machine machine, Machine... data) {
    return start(
        machine,
        data[0],
        Stream.of(data).map(each -> each.address() + ":5432").collect(Collectors.joining(",")));
  }

  /**
   * Starts writing to these hosts, and waits for the first rows.
   *
   * @param data a machine that has the password
   * @param options further options of the writer
   */
  static RunningWriter start(Machine machine, Machine data, String hosts, String... options) {
    return start(machine, data.type("cat /etc/regent/secrets/app").strip(), hosts, options);
  }

  /** Starts writing to these hosts as the role app, and waits for the first rows. */
  static RunningWriter start(Machine machine, String password, String hosts, String... options) {
    String folder = machine.type("mktemp --directory").strip();
    machine.type("echo '%s' >%s/password".formatted(password, folder));
    Path output = Output.file("writers", Path.of(folder).getFileName() + ".json");
    Path errors = Output.file("writers", Path.of(folder).getFileName() + ".log");
    String rate = Stream.of(options).anyMatch("--rate"::equals) ? "" : "--rate 100";
    Process process =
        machine.start(
            output,
            errors,
            """
            cd %s
            echo $$ >writer.pid
            exec regent writer --hosts %s --password-file password %s --seconds 3600 --ledger ledger --json %s"""
                .formatted(folder, hosts, rate, String.join(" ", options)));
    return new RunningWriter(
            process,
            output,
            errors,
            signal -> machine.type("kill -%s $(cat %s/writer.pid)".formatted(signal, folder)))
        .awaitWrites();
  }
}
