package dev.regent.node.cli.view;

import com.typesafe.config.Config;
import dev.regent.node.cli.command.CommandOutput;
import dev.regent.node.cli.command.ConfiguredCommand;
import dev.regent.node.cli.command.ErrorOutput;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.cli.command.FindingText;
import dev.regent.node.cli.command.MemberHttp;
import dev.regent.node.observation.doctor.check.ConfigurationFile;
import dev.regent.node.observation.doctor.check.ExpiringCertificate;
import dev.regent.node.runtime.Failures;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.text.PlainJson;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs the checks on every member, and prints the problems with their remedies. */
@Command(
    name = "doctor",
    description = {
      "Checks every member for problems, and compares the members with each other.",
      "Prints a remedy for each problem. Changes nothing, and takes a few seconds at most."
    },
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Exit status: 0 no problems were found, 1 there are problems.",
      "With --report, the status says only whether the archive was written."
    })
public class DoctorCommand extends ConfiguredCommand {
  @Option(names = "--json", description = "Print the findings as JSON.")
  private boolean json;

  @Option(
      names = "--report",
      arity = "0..1",
      paramLabel = "FILE",
      description =
          "Write a ZIP archive with the findings and the status, history, settings, versions and"
              + " recent logs of all reachable members, without secrets. FILE must not exist;"
              + " - is standard output. Default: a new file in the temporary directory")
  protected @Nullable String report;

  private final Duration deadline;

  record Output(List<Finding> findings, List<Finding> hints) {}

  public DoctorCommand(Supplier<Config> configuration) {
    this(configuration, DoctorClient.DEADLINE);
  }

  /** Creates a command that waits this long for each answer. */
  DoctorCommand(Supplier<Config> configuration, Duration deadline) {
    super(configuration);
    this.deadline = deadline;
  }

  @Override
  public Integer call() {
    if (report != null && json) {
      throw usageError("--report and --json are mutually exclusive");
    }
    NodeSettings settings = settingsIgnoringErrors();
    DoctorClient doctor = new DoctorClient(MemberHttp.of(settings), deadline);
    Map<String, String> members = doctor.members(settings);
    List<Finding> findings = new ArrayList<>(doctor.examine(members));
    findings.addAll(ofStoppedNode(settings, findings));
    if (report != null) {
      ReportArchive archive = new ReportArchive(MemberHttp.ofOperator(settings));
      archive.add("findings.json", json(findings, doctor.hints()));
      archive.collect(members);
      return write(archive, report, settings.cluster());
    }
    findings.replaceAll(it -> withQuotation(it, settings.me().name().name()));
    if (!json && !findings.isEmpty()) {
      print(doctor.writeAccess());
      print("");
    }
    String examined = String.join(", ", members.keySet());
    int status = print(findings, doctor.hints(), examined + ". " + doctor.writeAccess());
    if (!json) {
      doctor.sites().forEach(this::print);
    }
    return status;
  }

  /**
   * Adds the key and the value to a mistake in this member's configuration. A member omits them,
   * because its answer needs no credentials, but this command can read the file itself.
   */
  private Finding withQuotation(Finding finding, String me) {
    if (finding.code() != ProblemCode.CONFIG_INVALID || !finding.members().contains(me)) {
      return finding;
    }
    Finding quoted = ConfigurationFile.withQuotation(finding, configuration);
    if (!quoted.equals(finding)) {
      ErrorOutput.noteConfigurationError(spec.commandLine().getErr());
    }
    return quoted;
  }

  private int write(ReportArchive archive, String target, String cluster) {
    String time = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString().replaceAll("[-:]", "");
    String name = "regent-%s-%s".formatted(cluster, time);
    archive.missing().forEach(sentence -> CommandOutput.error(spec, sentence));
    try {
      byte[] zip = archive.zip(name);
      if (target.equals("-")) {
        new FileOutputStream(FileDescriptor.out).write(zip);
        return ExitStatus.OK;
      }
      Path file =
          target.isEmpty()
              ? Path.of(System.getProperty("java.io.tmpdir"), name + ".zip")
              : Path.of(target);
      var onlyOwner =
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
      Files.write(Files.createFile(file, onlyOwner), zip);
      print(
          "Wrote %s. It has host, role and database names: read it before you share it."
              .formatted(file));
      return ExitStatus.OK;
    } catch (IOException e) {
      return notDone(
          "cannot write the report as the user %s (%s): choose a new file, or use --report - >FILE"
              .formatted(System.getProperty("user.name"), Failures.describe(e)));
    }
  }

  private static String json(List<Finding> findings, List<Finding> hints) {
    return PlainJson.mapper().valueToTree(new Output(findings, hints)).toPrettyString();
  }

  /**
   * Checks the certificates for a local node that does not answer, because it needs them to start.
   */
  private static List<Finding> ofStoppedNode(NodeSettings settings, List<Finding> findings) {
    List<String> me = List.of(settings.me().name().name());
    boolean isDown =
        findings.stream()
            .anyMatch(
                it -> it.code() == ProblemCode.MEMBER_UNREACHABLE && it.members().containsAll(me));
    return isDown && settings.tls().enabled() && Files.isWritable(settings.witnessDirectory())
        ? new ExpiringCertificate(settings.tls()).findings().stream().map(it -> it.on(me)).toList()
        : List.of();
  }

  protected final int print(List<Finding> findings, String examined) {
    return print(findings, List.of(), examined);
  }

  private int print(List<Finding> findings, List<Finding> hints, String examined) {
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(json(findings, hints));
    } else {
      out.print(findings.isEmpty() ? "" : FindingText.of(findings) + "\n");
      out.println(
          findings.isEmpty()
              ? "No problems found on " + examined
              : "Found %d problem%s. Run regent explain CODE for details."
                  .formatted(findings.size(), findings.size() == 1 ? "" : "s"));
      // During an outage or without a failover, the last lines on the screen must not advise tuning
      // or a restart.
      if (findings.stream().noneMatch(it -> it.tone() == Tone.BAD || it.members().isEmpty())) {
        hints.forEach(hint -> out.print("%nHint for %s".formatted(FindingText.of(hint))));
      }
    }
    out.flush();
    return findings.isEmpty() ? ExitStatus.OK : ExitStatus.FINDINGS;
  }
}
