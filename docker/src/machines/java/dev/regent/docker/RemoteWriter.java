package dev.regent.docker;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the package's load writer on a machine without a database.
 *
 * @param folder the directory of its files
 */
record RemoteWriter(Machine machine, String folder, Process process) {
  /** Starts writing to whichever of these machines is the primary, and waits for the first rows. */
  static RemoteWriter start(Machine machine, Machine... data) {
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
  static RemoteWriter start(Machine machine, Machine data, String hosts, String... options) {
    return start(machine, data.type("cat /etc/regent/secrets/app").strip(), hosts, options);
  }

  /** Starts writing to these hosts as the role app, and waits for the first rows. */
  static RemoteWriter start(Machine machine, String password, String hosts, String... options) {
    String folder = machine.type("mktemp --directory").strip();
    machine.type("echo '%s' >%s/password".formatted(password, folder));
    Process process =
        machine.start(
            """
            cd %s
            echo $$ >writer.pid
            exec regent writer --hosts %s --password-file password --rate 100 --seconds 3600 --ledger ledger --json %s >report"""
                .formatted(folder, hosts, String.join(" ", options)));
    new Await()
        .until(
            "the first rows are written",
            Cluster.TIMEOUT,
            () -> machine.tryToType("grep --quiet ^a " + folder + "/ledger").succeeded());
    return new RemoteWriter(machine, folder, process);
  }

  /** Stops the writer, which then checks its rows on the primary. */
  Report finish() {
    machine.type("kill $(cat %s/writer.pid)".formatted(folder));
    try {
      if (!process.waitFor(Cluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        throw new AssertionError("the writer does not end");
      }
      return new Report(
          process.exitValue(),
          new ObjectMapper().readTree(machine.type("cat " + folder + "/report")));
    } catch (IOException e) {
      throw new AssertionError("the writer left no report", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }
}
