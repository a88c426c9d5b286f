package dev.regent.node.addon.pooler.pgbouncer;

import static dev.regent.node.postgres.config.HostAuthentication.POOLER;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.regent.node.postgres.roles.ScramVerifier;
import dev.regent.node.settings.syntax.Quoted;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decides on the entries of PgBouncer's {@code auth_file}. A name never leaves the file while
 * PgBouncer runs: before version 1.26.2, PgBouncer would keep the user, and admit it with an empty
 * password (CVE-2026-145680). It gets a verifier that no password matches instead.
 */
final class AuthFile {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Pattern ENTRY =
      Pattern.compile("\\s*\"((?:[^\"]|\"\")*+)\"[^\"]*\"((?:[^\"]|\"\")*+)\"");

  // PgBouncer stops reading at a longer field, and empties the password of every later user.
  private static final int MAX_NAME_BYTES = 127;
  private static final int MAX_PASSWORD_BYTES = 2047;

  private final PoolerSettings settings;
  private final DatabaseRoles roles;
  private volatile Map<String, String> entries = Map.of();

  AuthFile(PoolerSettings settings, DatabaseRoles roles) {
    this.settings = settings;
    this.roles = roles;
  }

  static boolean canStore(String name, String password) {
    return name.chars().noneMatch(Character::isISOControl)
        && password.indexOf('\0') < 0
        && name.replace("\"", "\"\"").getBytes(UTF_8).length <= MAX_NAME_BYTES
        && password.replace("\"", "\"\"").getBytes(UTF_8).length <= MAX_PASSWORD_BYTES;
  }

  /** Returns the entries of the last {@link #render}. Any thread may call this. */
  Map<String, String> entries() {
    return entries;
  }

  /**
   * Continues with the users of a PgBouncer that an earlier pooler process has left running.
   *
   * @return whether there is such a PgBouncer
   */
  boolean takeOver(boolean followsRoles, OperatorSettings operator) throws IOException {
    Map<String, String> known = new HashMap<>();
    try (Console console = Console.open(settings.socket(), TIMEOUT)) {
      // Older versions of Regent have removed names. An entry would disable a user's auth_query.
      if (!operator.mayQueryUsers()) {
        console.show("USERS", TIMEOUT).forEach(row -> known.put(row.getOrDefault("name", ""), ""));
      }
    } catch (IOException e) {
      return false;
    }
    Map<String, String> written = readFile();
    known.putAll(written);
    entries = known;
    Map<String, Roles.Role> previous = new HashMap<>();
    written.forEach(
        (name, secret) -> {
          if (followsRoles && ScramVerifier.isUsable(secret)) {
            previous.put(name, new Roles.Role(!ScramVerifier.isUnmatchable(secret), secret, ""));
          }
        });
    roles.inherit(new Roles(previous, false));
    return true;
  }

  /**
   * Notes the names that an operator has added to the file, which PgBouncer loads automatically.
   */
  void keepEditedNames() throws IOException {
    Map<String, String> known = readFile();
    known.putAll(entries);
    entries = known;
  }

  /** Returns the text of the file. */
  String render(Map<String, String> files, EffectiveSettings effective, OperatorSettings operator) {
    Set<String> serverUsers = operator.serverUsers();
    Roles known = roles.current();
    Map<String, String> next = new TreeMap<>();
    known
        .byName()
        .forEach(
            (name, role) -> {
              // To check a plain password, PgBouncer's only thread computes every iteration.
              if (role.isAllowed()
                  && role.hasUsableVerifier()
                  && (effective.usesVerifiers() || ScramVerifier.isCheap(role.verifier()))) {
                next.put(name, role.verifier());
              }
            });
    files.forEach(
        (name, password) -> {
          Optional<Roles.Role> role = known.get(name);
          boolean applies =
              role.isPresent()
                  ? applies(
                      name,
                      role.get(),
                      password,
                      effective.usesVerifiers()
                          && !serverUsers.contains(name)
                          && !roles.pools.needsPassword(name))
                  : !known.isComplete()
                      || effective.isConsoleUser(name)
                      || operator.hasOtherLogins();
          if (applies && !name.equals(POOLER)) {
            // An empty entry would admit an empty password. Methods such as trust need only a name.
            next.put(name, password.isEmpty() ? next.getOrDefault(name, locked(name)) : password);
          }
        });
    entries.keySet().forEach(name -> next.computeIfAbsent(name, this::locked));
    next.entrySet().removeIf(it -> !canStore(it.getKey(), it.getValue()));
    entries = next;
    StringBuilder text = new StringBuilder();
    next.forEach(
        (name, secret) ->
            text.append(Quoted.identifier(name) + " " + Quoted.identifier(secret) + "\n"));
    return text.toString();
  }

  /**
   * Whether a role's password file is used. The verifier is preferred, because with a plain
   * password PgBouncer's only thread computes as many SCRAM iterations as the role has chosen.
   */
  private boolean applies(String name, Roles.Role role, String password, boolean prefersVerifier) {
    if (!role.isAllowed() || (prefersVerifier && !role.verifier().isEmpty())) {
      return false;
    }
    return ScramVerifier.isVerifier(password)
        ? role.fingerprint().equals(ScramVerifier.fingerprint(password))
        : !roles.pools.isOutdated(name, password);
  }

  private String locked(String name) {
    String previous = entries.getOrDefault(name, "");
    return ScramVerifier.isUnmatchable(previous) ? previous : ScramVerifier.unmatchable();
  }

  private Map<String, String> readFile() throws IOException {
    Map<String, String> found = new HashMap<>();
    if (Files.exists(settings.users())) {
      for (String line : new String(Files.readAllBytes(settings.users()), UTF_8).split("\n", -1)) {
        Matcher entry = ENTRY.matcher(line);
        if (entry.lookingAt()) {
          found.put(entry.group(1).replace("\"\"", "\""), entry.group(2).replace("\"\"", "\""));
        }
      }
    }
    return found;
  }
}
