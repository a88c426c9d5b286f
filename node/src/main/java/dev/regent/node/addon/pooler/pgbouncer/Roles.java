package dev.regent.node.addon.pooler.pgbouncer;

import dev.regent.node.postgres.roles.ScramVerifier;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * What the pooler knows about the primary's roles. An immutable value.
 *
 * @param isComplete whether a name that is missing here is known not to be a role
 */
record Roles(Map<String, Role> byName, boolean isComplete) {
  static final Roles UNKNOWN = new Roles(Map.of(), false);

  /** Bounds the pooler's memory. The view lists the oldest roles first. */
  static final int MAX_ROLES = 20_000;

  private static final String UNDEFINED_TABLE = "42P01";

  /**
   * A name has the encoding of the database in which it was created, so it is read as bytes.
   * Functions that convert a text would fail the whole query for one invalid name.
   */
  private static final String QUERY =
      "select decode(replace(rolname, chr(92), repeat(chr(92), 2)), 'escape'),"
          + " is_allowed, coalesce(left(%s, "
          + (ScramVerifier.MAX_LENGTH + 1)
          + "), ''), coalesce(%s, '') from public.%s limit "
          + MAX_ROLES;

  /**
   * One role.
   *
   * @param verifier empty unless the role has a SCRAM password that the pooler may read
   * @param fingerprint changes with the password, also if the pooler may not read that
   */
  record Role(boolean isAllowed, String verifier, String fingerprint) {
    /** PgBouncer would take a malformed verifier for a plain password, or stop reading its file. */
    boolean hasUsableVerifier() {
      return ScramVerifier.isUsable(verifier);
    }
  }

  static Roles read(Connection primary) throws SQLException {
    try {
      return query(primary, QUERY.formatted("verifier", "fingerprint", "regent_roles"), true);
    } catch (SQLException e) {
      if (!UNDEFINED_TABLE.equals(e.getSQLState())) {
        throw e;
      }
      // The view of version 0.6.0 does not list superusers and replication roles.
      String verifier = "case when rolpassword like 'SCRAM-%' then rolpassword end";
      return query(primary, QUERY.formatted(verifier, "null", "regent_logins"), false);
    }
  }

  Optional<Role> get(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  /** Returns the role's verifier, or an empty text. */
  String verifierOf(String name) {
    return get(name).map(Role::verifier).orElse("");
  }

  /** Returns why a role that PostgreSQL may admit cannot log in through the pooler. */
  Optional<String> problem() {
    if (byName.size() == MAX_ROLES) {
      return Optional.of("the pooler follows only the %d oldest roles".formatted(MAX_ROLES));
    }
    return byName.entrySet().stream()
        .filter(it -> it.getValue().isAllowed() && !it.getValue().verifier().isEmpty())
        .filter(it -> !it.getValue().hasUsableVerifier())
        .map(Map.Entry::getKey)
        .sorted()
        .findFirst()
        .map(
            "the role %s has a malformed or overlong SCRAM verifier: set its password again"
                ::formatted);
  }

  private static Roles query(Connection primary, String query, boolean listsAll)
      throws SQLException {
    Map<String, Role> found = new HashMap<>();
    try (Statement statement = primary.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      while (rows.next()) {
        found.put(
            name(rows.getBytes(1)),
            new Role(rows.getBoolean(2), rows.getString(3), rows.getString(4)));
      }
    }
    return new Roles(found, listsAll && found.size() < MAX_ROLES);
  }

  /** A name that is not UTF-8 gets a control character, which keeps it out of PgBouncer's file. */
  private static String name(byte[] bytes) {
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException e) {
      return "\0" + new String(bytes, StandardCharsets.ISO_8859_1);
    }
  }
}
