package dev.regent.node.postgres.supervisors;

import java.util.List;
import java.util.regex.Pattern;

/** The programs that start, stop or promote PostgreSQL, and how to read their configuration. */
public enum SupervisorKind {
  PATRONI(
      "Patroni",
      "patroni(\\.py)?",
      "^[^#\n]*\\bdata_dir\"?\\h*:\\h*[\"']?(/[^\"'#,}\n]*)",
      "^[^#\n]*\\blisten\"?\\h*:[^#\n]*:(\\d{1,5})\\b",
      "patroni.dynamic.json",
      "/etc/patroni/*.yml /etc/patroni/*.yaml /etc/patroni.yml"),
  REPMGR(
      "repmgr",
      "repmgrd",
      "^\\h*data_directory\\h*=\\h*'?(/[^'#\n]*)",
      "^\\h*conninfo\\h*=[^#\n]*\\bport=(\\d{1,5})\\b",
      "",
      "/etc/repmgr.conf /etc/repmgr/*.conf /etc/repmgr/*/repmgr.conf"),
  PG_AUTO_FAILOVER(
      "pg_auto_failover",
      "pg_autoctl",
      "^\\h*pgdata\\h*=\\h*(/[^#\n]*)",
      "^\\h*port\\h*=\\h*(\\d{1,5})\\b",
      "postgresql-auto-failover.conf",
      "");

  private final String title;
  final String program;
  final String dataSetting;
  final String portSetting;

  /** The file that it leaves in a data directory, or an empty text. */
  final String trace;

  /** The usual paths of its configuration, as patterns that spaces separate. */
  private final String usualFiles;

  SupervisorKind(
      String title,
      String program,
      String dataSetting,
      String portSetting,
      String trace,
      String usualFiles) {
    this.title = title;
    this.program = program;
    this.dataSetting = dataSetting;
    this.portSetting = portSetting;
    this.trace = trace;
    this.usualFiles = usualFiles;
  }

  public String title() {
    return title;
  }

  List<String> usualFiles() {
    return usualFiles.isEmpty() ? List.of() : List.of(usualFiles.split(" ", -1));
  }

  /** Returns the first group of each match of a setting's pattern. */
  static List<String> values(String setting, String text) {
    return Pattern.compile(setting, Pattern.MULTILINE)
        .matcher(text)
        .results()
        .map(match -> match.group(1).strip())
        .toList();
  }

  /** Says how to end its supervision without causing a failover. */
  public String remedy() {
    return switch (this) {
      case PATRONI ->
          "do not stop Patroni, because that promotes a replica. Run regent setup --from-patroni"
              + " --dry-run on the leader, and follow docs/install/patroni.md";
      case REPMGR ->
          "run repmgr service pause, and then stop and disable repmgrd on every machine, the"
              + " standbys first";
      case PG_AUTO_FAILOVER ->
          "run pg_autoctl enable maintenance on every standby, and then stop and disable"
              + " pg_autoctl on every machine, the standbys first";
    };
  }
}
