package dev.regent.node.addon.setup.debian;

import com.fasterxml.jackson.databind.JsonNode;
import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.LocalServer;
import dev.regent.node.addon.setup.host.PostgresUser;
import dev.regent.node.addon.setup.host.SetupException;
import dev.regent.node.postgres.config.HostAuthentication;
import dev.regent.node.postgres.roles.ScramVerifier;
import dev.regent.node.settings.PostgresSettings.Certificate;
import dev.regent.protocol.text.PasswordText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Finds the clients of a running server that could not connect after its adoption. */
public record Lockouts(Host host, LocalServer cluster) {
  /** Debian's self-signed default certificate, which clients do not verify. */
  private static final String DEFAULT_CERTIFICATE = "/etc/ssl/certs/ssl-cert-snakeoil.pem";

  private static final String CERTIFICATE =
      """
      select current_setting('ssl_cert_file') as file, current_setting('ssl_key_file') as key
      where current_setting('ssl') = 'on'""";

  private static final String ROLES =
      """
      select rolname, rolcanlogin, coalesce(rolpassword, '') as verifier,
        exists (select from pg_database where datname = '%s') as was_member
      from pg_authid
      where rolcanlogin or rolname in ('app', 'regent', 'regent_pooler', 'replicator', 'rewind')
      order by rolname"""
          .formatted(HostAuthentication.MEMBERS_DATABASE);

  /** Regent keeps a finite limit above its default of 2 GB, but never runs without a limit. */
  private static final String UNLIMITED_SLOTS =
      """
      select slot_name from pg_replication_slots
      where not temporary and current_setting('max_slot_wal_keep_size') = '-1' order by 1""";

  /** The condition for rules that Regent's own rules override, except for Debian's defaults. */
  private static final String OVERRIDDEN =
      """
      (auth_method <> 'reject' and case
        when type = 'local' then user_name <> '{postgres}'
          and not (auth_method = 'peer' and user_name = '{all}' and options is null)
        when 'replication' = any(database) then address not in ('127.0.0.1', '::1')
        else 'postgres' = any(user_name) end)""";

  /** Patroni's members need no such rule, and any other client shows up as a session. */
  private static final String FOR_REPLICAS =
      "('replication' = any(database) and user_name && '{all,replicator,rewind}')";

  /** These rules have the same effect in {@code regent.postgres.hba}, which comes first. */
  private static final String MOVABLE =
      OVERRIDDEN
          + " and type <> 'local' and not user_name && '{all,regent,replicator,rewind}' and"
          + " line_number < all(select line_number from pg_hba_file_rules where auth_method = 'reject')";

  private static final String RULES =
      """
      select 'line ' || line_number || ' of pg_hba.conf admits' as subject,
        case when type = 'local' then 'SOCKET' when 'replication' = any(database) then 'STANDBY'
          else 'SUPERUSER' end as kind
      from pg_hba_file_rules where
      """
          + OVERRIDDEN;

  /** Selects the open connections of these kinds. A logical walsender has a database. */
  private static final String SESSIONS =
      """
      select distinct 'the role ' || usename || ' is connected by' as subject,
        case when usename in ('replicator', 'rewind') then 'RESERVED' when datname is null then 'STANDBY'
          when client_port = -1 then 'SOCKET' else 'SUPERUSER' end as kind
      from pg_stat_activity
      where backend_type in ('client backend', 'walsender') and usename is not null
        and (datname is null or (client_port = -1) <> (usename = 'postgres')
          or usename in ('replicator', 'rewind'))""";

  /** The kinds of access that Regent rejects by default. */
  private enum Access {
    SOCKET("the Unix-domain socket, which only postgres may use under Regent: use TCP instead"),
    SUPERUSER(
        "TCP as postgres, which Regent allows only from this machine and with a password: use"
            + " another role, or add a line for postgres to regent.postgres.hba afterwards"),
    RESERVED("a client, but Regent reserves that role for members: give the client its own role"),
    STANDBY(
        "physical replication, which Regent allows only for members: add a line for it to"
            + " regent.postgres.hba afterwards");

    final String consequence;

    Access(String consequence) {
      this.consequence = consequence;
    }
  }

  /** Returns the certificate that the server presents, unless it is Debian's default. */
  public Optional<Certificate> ownCertificate() throws IOException {
    JsonNode row = query(CERTIFICATE).path(0);
    return row.isMissingNode() || row.path("file").asText().equals(DEFAULT_CERTIFICATE)
        ? Optional.empty()
        : Optional.of(
            new Certificate(
                cluster.data().resolve(row.path("file").asText()),
                cluster.data().resolve(row.path("key").asText())));
  }

  /**
   * Describes each lockout and how to avoid it.
   *
   * @param secrets the cluster's passwords, by file name
   * @param certificate the certificate that the members will present to clients, if not their own
   */
  public List<String> find(Map<String, String> secrets, Optional<Certificate> certificate)
      throws IOException {
    List<String> found = new ArrayList<>();
    if (certificate.isEmpty()) {
      ownCertificate()
          .ifPresent(
              own ->
                  found.add(
                      ("clients that verify the certificate %s would reject the member's"
                              + " certificate: set regent.postgres.ssl-cert-file and ssl-key-file")
                          .formatted(own.file())));
    }
    List<String> users =
        Files.readAllLines(host.path("/etc/passwd"), StandardCharsets.ISO_8859_1).stream()
            .map(line -> line.replaceFirst(":.*", ""))
            .toList();
    for (JsonNode role : query(ROLES)) {
      String name = role.path("rolname").asText();
      String verifier = role.path("verifier").asText();
      if (!role.path("rolcanlogin").asBoolean()) {
        found.add(
            "the role %s cannot log in, but Regent would give it LOGIN and a password: rename it"
                .formatted(name));
        continue;
      }
      ofRole(name, verifier, role.path("was_member").asBoolean(), secrets).ifPresent(found::add);
      if (verifier.isEmpty() && !name.equals("postgres") && users.contains(name)) {
        found.add(
            "the role %s has no password, and the system user of that name can log in by %s"
                .formatted(name, Access.SOCKET.consequence));
      }
    }
    for (JsonNode slot : query(UNLIMITED_SLOTS)) {
      if (cluster.memberSlots().contains(slot.path("slot_name").asText())) {
        continue;
      }
      found.add(
          ("the replication slot %s would be lost if its consumer is more than 2 GB behind: set"
                  + " max_slot_wal_keep_size to a size that the disk can hold, and reload")
              .formatted(slot.path("slot_name").asText()));
    }
    for (String sql : accessQueries()) {
      for (JsonNode row : query(sql)) {
        found.add(
            row.path("subject").asText()
                + " "
                + Access.valueOf(row.path("kind").asText()).consequence);
      }
    }
    return found;
  }

  /** Under Patroni, these omit its own sessions, its replicas, and what a moved rule admits. */
  private List<String> accessQueries() {
    if (cluster.supervisedMembers().isEmpty()) {
      return List.of(RULES + " order by line_number", SESSIONS + " order by 1, 2");
    }
    String names =
        cluster.supervisedMembers().stream()
            .map(name -> "'" + name.replaceAll("['\\\\]", "") + "'")
            .collect(Collectors.joining(","));
    return List.of(
        "%s and not %s and not (%s) order by line_number".formatted(RULES, FOR_REPLICAS, MOVABLE),
        """
        %s and application_name !~ '^Patroni' and application_name not in (%s)
          and not exists (select from pg_hba_file_rules where %s and usename = any(user_name)
            and client_port <> -1 and (datname is null) = ('replication' = any(database)))
        order by 1, 2"""
            .formatted(SESSIONS, names, MOVABLE));
  }

  /** Returns the lines of {@code pg_hba.conf} that apply to clients after the adoption. */
  public List<String> keptRules() throws IOException {
    return rules("type <> 'local' and database <> '{replication}' and not " + OVERRIDDEN);
  }

  /** Returns the lines of {@code pg_hba.conf} that apply only in {@code regent.postgres.hba}. */
  public List<String> movedRules() throws IOException {
    return rules(MOVABLE);
  }

  private List<String> rules(String condition) throws IOException {
    String sql =
        """
        select split_part(replace(pg_read_file(current_setting('hba_file')), chr(9), ' '), chr(10),
          line_number) as line
        from pg_hba_file_rules where %s order by line_number"""
            .formatted(condition);
    return query(sql).findValuesAsText("line").stream()
        .map(line -> line.strip().replaceAll("\\h{2,}", " "))
        .toList();
  }

  private Optional<String> ofRole(
      String name, String verifier, boolean wasMember, Map<String, String> secrets) {
    // Patroni's role for replication stays in use, with its password. A rehearsal of the migration
    // leaves Regent's own roles.
    boolean isReused =
        !cluster.supervisedMembers().isEmpty()
            && (wasMember || fits(verifier, name, PasswordText.of(secrets.getOrDefault(name, ""))));
    if (List.of("regent", HostAuthentication.POOLER, "replicator", "rewind").contains(name)
        && !isReused) {
      return Optional.of(
          "the role %s is reserved for members, so its clients would be rejected: rename it"
              .formatted(name));
    }
    String file = name.equals("postgres") ? "superuser" : name;
    if (!List.of("postgres", "app").contains(name)
        || verifier.isEmpty()
        || fits(verifier, name, PasswordText.of(secrets.getOrDefault(file, "")))) {
      return Optional.empty();
    }
    return Optional.of(
        ("the role %s would get a new password: to keep its password, write it to"
                + " /root/regent/secrets/%s before you create the bundles")
            .formatted(name, file));
  }

  private static boolean fits(String verifier, String role, String password) {
    if (password.isEmpty()) {
      return false;
    }
    try {
      byte[] md5 =
          MessageDigest.getInstance("MD5")
              .digest((password + role).getBytes(StandardCharsets.UTF_8));
      return verifier.equals("md5" + HexFormat.of().formatHex(md5))
          || ScramVerifier.fits(verifier, password);
    } catch (NoSuchAlgorithmException e) {
      return ScramVerifier.fits(verifier, password);
    }
  }

  /** Stops for these changes, or only prints them if the operator has accepted them. */
  public void confirm(List<String> changes, boolean accepted) {
    if (changes.isEmpty()) {
      return;
    }
    String list = "\n  " + String.join("\n  ", changes);
    if (!accepted) {
      throw new SetupException(
          "%s keeps running as before, because its adoption would affect clients:%s\nFix these"
              + " problems, or run this command again with --accept-changes",
          cluster.title(), list);
    }
    host.say("You have accepted these effects of the adoption:%s", list);
  }

  private JsonNode query(String sql) throws IOException {
    return new PostgresUser(host).query(cluster, sql);
  }
}
