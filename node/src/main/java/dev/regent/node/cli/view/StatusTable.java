package dev.regent.node.cli.view;

import dev.regent.node.cli.command.FindingText;
import dev.regent.node.cli.command.Table;
import dev.regent.node.disk.Bytes;
import dev.regent.node.observation.status.SlotLimit;
import dev.regent.protocol.status.BackupStatus;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.ClusterStatus.RecordedState;
import dev.regent.protocol.status.ClusterStatus.SummaryLine;
import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.status.ReplayStatus;
import dev.regent.protocol.status.SavedWalFolder;
import dev.regent.protocol.values.Epoch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats the status for the terminal: the summary, a row per member, then the details. */
final class StatusTable {
  private static final List<String> HEAD =
      List.of(
          "MEMBER",
          "ROLE",
          "STATE",
          "EPOCH",
          "TIMELINE",
          "LSN",
          "LAG",
          "IN-SYNC",
          "LEASE",
          "FENCE");
  private static final String NONE = "-";

  private static final List<String> SLOT_HEAD =
      List.of("SLOT", "ON", "CONSUMER", "RETAINS", "AFTER A FAILOVER");

  /** The maximum number of slots that are listed. */
  private static final int SLOTS = 10;

  private final ClusterStatus status;
  private final boolean colours;
  private final Sites sites;

  public StatusTable(ClusterStatus status, boolean colours) {
    this.status = status;
    this.colours = colours;
    this.sites = new Sites(status);
  }

  public String render() {
    List<List<String>> rows = new ArrayList<>();
    rows.add(sites.with("SITE", HEAD));
    List<MemberRow> members = status.members();
    members.forEach(member -> rows.add(sites.with(member.site(), row(member))));
    StringBuilder text = new StringBuilder();
    status.summary().forEach(line -> text.append(line(line)));
    status
        .waitingFor()
        .filter(wait -> text.indexOf(wait.text()) < 0)
        .ifPresent(wait -> text.append(line("Waiting", wait.sentence())));
    members.stream()
        .flatMap(member -> member.lastBackup().stream())
        // Just after a switchover, both the old and the new primary report a last backup.
        .max(Comparator.naturalOrder())
        // The next line shows times in PostgreSQL's format, which regent restore also accepts.
        .map(last -> last.replace('T', ' ').replace("Z", "+00"))
        .ifPresent(last -> text.append(line("Last backup", last)));
    status
        .backupSummary()
        .map(StatusTable::line)
        .or(() -> status.backups().map(backups -> line("Backups", backups.text())))
        .ifPresent(text::append);
    status
        .backups()
        .flatMap(BackupStatus::second)
        .ifPresent(second -> text.append(line("Backups", "second repository: " + second.text())));
    if (!status.findings().isEmpty()) {
      text.append(line("Problems", rootCauses() + "; see below"));
    }
    text.append('\n');
    Table.lines(rows).forEach(line -> text.append(line).append('\n'));
    slots().forEach(line -> text.append(line).append('\n'));
    text.append('\n').append(clusterState()).append('\n');
    sites.lags().forEach(lag -> text.append(lag).append('\n'));
    CacheLines.of(status).forEach(line -> text.append(line).append('\n'));
    NearMissLines.of(status).forEach(line -> text.append(line).append('\n'));
    savedWal().forEach(line -> text.append(line).append('\n'));
    fences().forEach(fence -> text.append(fence).append('\n'));
    if (!status.findings().isEmpty()) {
      text.append('\n').append(FindingText.of(status.findings())).append('\n');
      text.append("Run regent doctor to test the network, certificates and settings.\n");
      text.append("Run regent explain CODE for details on a problem.\n");
    }
    return text.append("as seen by %s\n".formatted(status.answeredBy())).toString();
  }

  /** Lists the saved WAL. Most failovers under load leave some, so it is not a problem as such. */
  private List<String> savedWal() {
    List<String> lines = new ArrayList<>();
    for (MemberRow member : status.members()) {
      member
          .savedWal()
          .forEach(
              it -> lines.add("saved WAL of %s: %s".formatted(member.member(), it.describe())));
    }
    if (!lines.isEmpty()) {
      lines.add(
          "    %s; see regent explain %s".formatted(SavedWalFolder.MEANING, ProblemCode.WAL_KEPT));
    }
    return lines;
  }

  private String rootCauses() {
    return status.findings().stream()
        .filter(finding -> finding.causedBy().isEmpty())
        .map(finding -> finding.code().name())
        .distinct()
        .collect(Collectors.joining(", "));
  }

  /** Lists the logical replication slots of the primary, and those left on a former primary. */
  private List<String> slots() {
    List<List<String>> rows = new ArrayList<>();
    for (MemberRow member : status.members()) {
      for (MemberRow.Slot slot : member.slots().orElse(List.of())) {
        if (!slot.state().equals("copy")) {
          rows.add(
              List.of(
                  slot.slot(),
                  member.member(),
                  slot.reader().orElse(NONE),
                  Bytes.compact(slot.retainedBytes()),
                  slot.state().replace('-', ' ')));
        }
      }
    }
    if (rows.isEmpty()) {
      return List.of();
    }
    List<String> lines = new ArrayList<>(List.of(""));
    int more = rows.size() - SLOTS;
    List<List<String>> shown = new ArrayList<>(List.of(SLOT_HEAD));
    shown.addAll(more > 0 ? rows.subList(0, SLOTS) : rows);
    lines.addAll(Table.lines(shown));
    if (more > 0) {
      boolean isCut =
          status.members().stream()
              .anyMatch(it -> it.slots().orElse(List.of()).size() == SlotLimit.MAX_SLOTS);
      lines.add("and %s%d more".formatted(isCut ? "at least " : "", more));
    }
    return lines;
  }

  private static String line(SummaryLine line) {
    return line(line.title(), line.text() + FindingText.tag(line.code()));
  }

  private static String line(String title, String text) {
    return "%-13s %s%n".formatted(title + ":", text);
  }

  private List<String> row(MemberRow member) {
    boolean primary = member.isPrimary();
    boolean data = primary || member.copy().isPresent() || member.inSync();
    return List.of(
        member.member(),
        // The role of an unreachable member is unknown: it may be the primary.
        member.reachable() ? member.role() : NONE,
        colours ? Table.colored(state(member), tone(member)) : state(member),
        shown(member.epoch().map(Epoch::new)),
        shown(member.timeline()),
        shown(member.lsn()),
        primary ? NONE : lag(member).map(Bytes::compact).orElse(NONE),
        primary || !data ? NONE : member.inSync() ? "yes" : "no",
        shown(member.leaseLeftMillis().filter(left -> left > 0).map(left -> left + "ms")),
        shown(
            member
                .fence()
                .filter(fence -> !fence.kind().isEmpty() && !fence.kind().equals("none"))
                .map(fence -> fence.open() ? "open" : fence.holdsSessions() ? "held" : "blocked")));
  }

  /** The WAL that the member has not confirmed, or has not replayed if that is more. */
  private static Optional<Long> lag(MemberRow member) {
    return Stream.concat(
            member.lagBytes().stream(),
            member.replay().map(ReplayStatus::bytes).filter(bytes -> bytes > 0).stream())
        .max(Long::compare);
  }

  private static String shown(Optional<?> value) {
    return value.map(Object::toString).orElse(NONE);
  }

  private static String state(MemberRow member) {
    String phase = member.phase() + (member.leaving() ? ", being removed" : "");
    return member.reachable() ? (member.ready() ? "ready: " : "not ready: ") + phase : phase;
  }

  private static Tone tone(MemberRow member) {
    return member.ready() ? Tone.GOOD : member.reachable() ? Tone.WARNING : Tone.BAD;
  }

  private String clusterState() {
    if (status.clusterState().isEmpty()) {
      return "no primary has been elected yet, as far as this member knows";
    }
    RecordedState state = status.clusterState().get();
    String paused =
        state.paused() ? "\npaused: automatic failover is off until you run regent resume" : "";
    List<String> witnesses = state.witnesses();
    String count =
        witnesses.size() < sites.voting()
            ? ("\nonly %s vote%s: a member loses its vote after a long absence. If just two"
                    + " voters would remain, only the primary votes")
                .formatted(String.join(", ", witnesses), witnesses.size() == 1 ? "s" : "")
            : "";
    return "cluster state %s.%d: primary %s, timeline %d, system identifier %s%s%s"
        .formatted(
            new Epoch(state.epoch()),
            state.revision(),
            state.primary(),
            state.timeline(),
            state.systemId().orElse(NONE),
            count,
            paused);
  }

  private List<String> fences() {
    return status.members().stream()
        .flatMap(member -> member.fence().stream())
        .filter(fence -> !fence.note().isEmpty())
        .map(fence -> "fence %s: %s".formatted(fence.kind(), fence.note()))
        .distinct()
        .toList();
  }
}
