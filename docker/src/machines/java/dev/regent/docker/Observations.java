package dev.regent.docker;

import static dev.regent.docker.MachineCluster.ARBITER;
import static dev.regent.docker.MachineCluster.WEB;

import dev.regent.testing.Await;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What clients, scripts and backups can see of the database servers at one time. */
final class Observations {
  static final String BACKREST = "cd / && runuser -u postgres -- pgbackrest --stanza=shop ";

  /** Each query returns a name and a value, separated by a bar. */
  private static final Map<String, String> QUERIES =
      Map.of(
          "parameter", "select name, reset_val from pg_settings where context <> 'internal'",
          "slot", "select slot_name, slot_type from pg_replication_slots where not temporary",
          "role",
              "select rolname, rolsuper, rolreplication, rolcanlogin, rolconnlimit from pg_roles",
          "schema", "select nspname from pg_namespace where nspname !~ '^pg_'",
          "database", "select datname, datallowconn from pg_database");

  private static final String RULES =
      "select unnest(user_name), type, database, address, netmask, auth_method from pg_hba_file_rules";

  private static final List<String> HEALTH_CHECKS =
      List.of(
          "/primary",
          "/leader",
          "/replica",
          "/read-only",
          "/health",
          "/async",
          "/patroni",
          "/cluster");

  private static final Pattern CHANGES =
      Pattern.compile("(?<=All others stay:\n).*|data_directory(?= would move)|(?<=a higher )\\w+");

  private static final String KEYS =
      """
      curl -s http://10.0.7.3:2379/v3/kv/range -d '{"key": "AA==", "range_end": "AA==", "keys_only": true}' |
        grep -o '"key":"[^"]*' | cut -d '"' -f 4 | while read -r key; do base64 -d <<<"$key"; echo; done""";

  /**
   * One thing that can be observed.
   *
   * @param announcements the words of which an announcement of its change must contain one
   */
  private record Subject(String title, List<String> announcements) {}

  private final Map<Subject, String> values = new HashMap<>();

  private Observations() {}

  /** Observes these servers, of which the first is the primary. This takes a backup. */
  static Observations of(Machine... servers) {
    Observations seen = new Observations();
    for (Machine each : servers) {
      seen.addCatalogs(each);
      seen.addFiles(each);
    }
    seen.addBackup(servers[0]);
    return seen;
  }

  /** Adds the answers of port 8008 and the keys in etcd. */
  Observations withPatronisInterfaces(Machine... servers) {
    for (Machine each : servers) {
      HEALTH_CHECKS.forEach(
          path -> add(each.name() + " " + path, PatroniMachines.health(each, path), path));
      String issuer =
          "curl -kvsm 2 https://%s:8008/health 2>&1 | grep issuer:".formatted(each.address());
      // A port that had no TLS cannot have a client that checks the certificate.
      String plain = "curl -sm 2 http://%s:8008/health".formatted(each.address());
      if (!WEB.tryToType(plain).succeeded()) {
        add(
            each.name() + " certificate",
            WEB.type(issuer),
            "would present the member's certificate");
      }
    }
    ARBITER
        .type(KEYS)
        .lines()
        .forEach(
            key -> add("key " + key, "", "keys in the DCS", "key " + key.replaceFirst(".*/", "")));
    return this;
  }

  private void addCatalogs(Machine server) {
    QUERIES.forEach(
        (kind, query) -> {
          for (String row : server.sql(query).lines().toList()) {
            String name = row.split("\\|", 2)[0];
            String pattern =
                kind.equals("slot") ? name.replaceFirst("^regent_.*", "regent_NAME") : name;
            add(
                "%s %s %s".formatted(server.name(), kind, name),
                row,
                kind.equals("parameter") ? "parameter " + name : pattern);
          }
        });
    for (String rule : server.sql(RULES).lines().toList()) {
      String role = rule.split("\\|", 2)[0];
      add(server.name() + " pg_hba.conf " + rule, "", role.equals("all") ? "all roles" : role);
    }
  }

  private void addFiles(Machine server) {
    String data = server.sql("show data_directory");
    add(server.name() + " path", data, "to " + data);
    // PostgreSQL itself creates and removes these, depending on its last start.
    server
        .type("ls " + data)
        .lines()
        .filter(
            file ->
                !file.matches(
                    "backup_label.old|backup_manifest|current_logfiles|tablespace_map.old"))
        .forEach(
            file ->
                add(
                    server.name() + " file " + file,
                    "",
                    file.replaceFirst("^regent\\..*", "regent.*")));

    String line = UUID.randomUUID().toString();
    server.sql("do 'begin raise log ''%s''; end'".formatted(line));
    String search =
        "cd %s; grep -Rl %s '%s' /var/log/postgresql 2>/dev/null"
            .formatted(data, line, server.sql("show log_directory"));
    String files =
        new Await()
            .present(
                "the line is in the log",
                MachineCluster.TIMEOUT,
                () -> server.tryToType(search).output().lines().findFirst());
    add(
        server.name() + " log",
        files.replaceAll("\\d+|Mon|Tue|Wed|Thu|Fri|Sat|Sun", ""),
        "instead of its present log file");
  }

  /** A backup succeeds only if the archiver stores its WAL. */
  private void addBackup(Machine primary) {
    String archived = "select coalesce(last_archived_wal, '') from pg_stat_archiver";
    String before = primary.sql(archived);
    Program.Result backup = primary.tryToType(BACKREST + "--archive-timeout=120 backup 2>&1");
    add("backup", backup.succeeded() ? "succeeds" : backup.output());
    add("archiver", primary.sql(archived).equals(before) ? "hangs" : "advances");
  }

  private void add(String title, String value, String... announcements) {
    values.put(new Subject(title, List.of(announcements)), value);
  }

  /** Describes the differences from the earlier observations that the text does not name. */
  List<String> unannouncedSince(Observations before, String output) {
    String text = output + changedParameters(output);
    return Stream.concat(before.values.keySet().stream(), values.keySet().stream())
        .distinct()
        .filter(it -> !Objects.equals(before.values.get(it), values.get(it)))
        .filter(it -> it.announcements().stream().noneMatch(words -> isNamed(words, text)))
        .map(it -> "%s: %s => %s".formatted(it.title(), before.values.get(it), values.get(it)))
        .sorted()
        .toList();
  }

  /** A parameter counts only if it is named as a change, because the kept ones are printed too. */
  private static String changedParameters(String output) {
    return CHANGES
        .matcher(output)
        .results()
        .flatMap(it -> Stream.of(it.group().split("\\W+")))
        .map(name -> "\nparameter " + name)
        .collect(Collectors.joining());
  }

  private static boolean isNamed(String words, String text) {
    return Pattern.compile("(?<![\\w/])" + Pattern.quote(words) + "(?!\\w)").matcher(text).find();
  }
}
