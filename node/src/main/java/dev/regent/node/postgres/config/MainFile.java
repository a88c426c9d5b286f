package dev.regent.node.postgres.config;

import dev.regent.node.disk.Durable;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.text.Names;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Keeps edits of {@code postgresql.conf} and {@code postgresql.auto.conf} from overriding Regent's
 * settings. PostgreSQL uses the last value that it reads, so Regent's files must be read last.
 */
public final class MainFile {
  /** Guards the changes of the configuration files that an operator may also edit. */
  static final Object LOCK = new Object();

  static final String STATIC = "regent.conf";
  static final String RUNTIME = "regent.runtime.conf";
  static final String INCLUDES = "include '%s'\ninclude '%s'\n".formatted(STATIC, RUNTIME);
  static final String EMPTY_AUTO = "# Regent keeps this file empty.\n";

  /** Replaces the includes when they are moved, so that the added lines can still be reported. */
  private static final String MARK = "# Regent's includes were moved from here to the end.\n";

  /** Marks a {@code postgresql.auto.conf} whose settings Regent itself has written. */
  public static final String OWN_SETTINGS = "# Regent has set these values temporarily.\n";

  /** Only a damaged file has this character, and PostgreSQL rejects the whole file for it. */
  private static final String ZERO = "\0";

  private static final Pattern NAME = Pattern.compile("(?m)^\\h*([A-Za-z_][\\w.]*)");

  private final Path main;
  private final Path auto;

  public MainFile(Path directory) {
    this.main = directory.resolve(FormerConfiguration.MAIN);
    this.auto = directory.resolve(FormerConfiguration.AUTO);
  }

  /**
   * Moves Regent's includes to the end of {@code postgresql.conf}, and removes the operator's
   * settings from {@code postgresql.auto.conf}.
   *
   * @return whether a file has changed, so that a running server has to reload it
   */
  public boolean restorePrecedence() throws IOException {
    // A start, a reload and the periodic check may run at the same time.
    synchronized (LOCK) {
      boolean hasAutoSettings =
          hasAutoSettings() || FormerConfiguration.readIfPresent(auto).contains(ZERO);
      if (hasAutoSettings) {
        // The file is written in place, because the name of its temporary file may be taken by the
        // directory that blocks ALTER SYSTEM.
        Files.writeString(auto, EMPTY_AUTO);
      }
      String text = FormerConfiguration.readIfPresent(main);
      boolean isEdited = !text.endsWith(INCLUDES) || text.contains(ZERO);
      if (isEdited) {
        String intact =
            text.contains(ZERO) ? text.replaceAll("(?m)^[^\\n\\x00]*+\\x00.*", "") : text;
        FormerConfiguration.write(main, intact.replace(INCLUDES, MARK) + "\n" + INCLUDES);
      }
      return hasAutoSettings || isEdited;
    }
  }

  /** Whether an operator has put settings into {@code postgresql.auto.conf}. */
  boolean hasAutoSettings() throws IOException {
    String overrides = FormerConfiguration.readIfPresent(auto);
    return NAME.matcher(overrides).find() && !overrides.contains(OWN_SETTINGS);
  }

  /**
   * Replaces {@code postgresql.auto.conf}. Its settings stay only if it has {@link #OWN_SETTINGS}.
   */
  public void writeAuto(String text) throws IOException {
    synchronized (LOCK) {
      Durable.write(auto, text);
    }
  }

  /** Reports the settings that were appended to {@code postgresql.conf}. */
  public List<Finding> caveats() throws IOException {
    String text = FormerConfiguration.readIfPresent(main).replace(INCLUDES, MARK);
    // The adoption of a directory that Regent has managed before appends lines too.
    int first = text.indexOf(MARK, text.lastIndexOf(FormerConfiguration.FROM_AUTO) + 1);
    Names added =
        Names.of(
            NAME.matcher(first < 0 ? "" : text.substring(first))
                .results()
                .map(name -> name.group(1))
                .distinct()
                .toList());
    return added.isEmpty()
        ? List.of()
        : List.of(
            Finding.warning(
                ProblemCode.POSTGRESQL_CONF_EDITED,
                "parameters were added to postgresql.conf, where they apply to this member only"
                    + " and Regent's settings override them: "
                    + added,
                "move them to regent.postgres.settings in application.conf, delete them from the"
                    + " end of postgresql.conf, then run regent reload"));
  }
}
