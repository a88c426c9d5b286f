package dev.regent.node.instance.adopt;

import dev.regent.core.values.PostgresMessage;
import dev.regent.node.postgres.catalog.DatabaseLocale;
import dev.regent.node.postgres.catalog.Extensions;
import dev.regent.node.postgres.config.FormerSettings;
import dev.regent.node.postgres.programs.LastLines;
import dev.regent.node.postgres.programs.ProgramFailedException;
import dev.regent.node.postgres.programs.ScratchServer;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.protocol.text.Names;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks that this machine has everything that the databases need: their locales, the same
 * collation versions, and their extensions and libraries.
 */
record SystemChecks(ScratchServer here, Findings findings) {
  /** PostgreSQL records no collation version for {@code template0}, which has no user data. */
  private static final List<String> UNVERSIONED = List.of("template0");

  void ofLocales(Path data) throws IOException, InterruptedException {
    int number = 0;
    for (Map.Entry<DatabaseLocale, List<String>> each : DatabaseLocale.in(data).entrySet()) {
      ofLocale(each.getKey(), each.getValue(), "regent" + number++);
    }
  }

  private static boolean isLocaleMissing(PostgresException failure) {
    return PostgresMessage.LOCALE_NAME_INVALID.isIn(
        LastLines.reason(ProgramFailedException.outputOf(failure)));
  }

  private void ofLocale(DatabaseLocale locale, List<String> names, String trial)
      throws IOException, InterruptedException {
    Names databases = Names.of(names);
    try {
      here.run(locale.creation(trial));
    } catch (PostgresException e) {
      String reason = LastLines.reason(String.valueOf(e.getMessage()));
      if (isLocaleMissing(e)) {
        names.forEach(name -> findings.missingLocale(locale.collate(), "database " + name));
      } else {
        findings.obstacles.add(
            ("this PostgreSQL installation does not support the locale or encoding of the"
                    + " databases %s: %s")
                .formatted(databases, reason));
      }
      return;
    }
    String version =
        String.join(
            "",
            here.ask(
                "select datcollversion from pg_database where datname = '%s'".formatted(trial)));
    if (!version.equals(locale.version()) && !names.equals(UNVERSIONED)) {
      findings.remarks.add(
          ("the collation version is %s here, but was %s in the databases %s. The new"
                  + " primary rebuilds their text indexes online, and logs when it has finished."
                  + " Until then, queries may miss rows")
              .formatted(
                  version.isEmpty() ? "unknown" : version,
                  locale.version().isEmpty() ? "not recorded (as on Alpine)" : locale.version(),
                  databases));
    }
  }

  void ofExtensions(Path data) throws IOException, InterruptedException {
    Map<String, List<String>> extensions = Extensions.in(data);
    Set<String> available = new HashSet<>(here.ask("select name from pg_available_extensions"));
    extensions.keySet().removeAll(available);
    extensions.forEach(
        (name, databases) -> {
          String missing =
              "the extension %s, used in %s, is not installed here: "
                  .formatted(name, Names.of(databases));
          if (FormerSettings.SUPERFLUOUS.contains(name)) {
            findings.remarks.add(
                missing + "Regent does its work, so you can drop it after the adoption");
          } else {
            findings.obstacles.add(
                missing
                    + "install its package on every data member, or run DROP EXTENSION on the"
                    + " original server");
          }
        });
  }
}
