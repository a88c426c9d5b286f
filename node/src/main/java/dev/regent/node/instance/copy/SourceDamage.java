package dev.regent.node.instance.copy;

import dev.regent.node.instance.catalog.DamagedFiles;
import dev.regent.node.postgres.directory.DataFolder;
import dev.regent.node.postgres.directory.KeptCopies.Reason;
import dev.regent.node.postgres.directory.LossMark;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.node.runtime.Failures;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the files that are damaged on the source of a rewind or a clone, and may be intact here
 * (S16).
 */
record SourceDamage(DataFolder folder, Sessions sessions) {
  private static final Logger LOG = LoggerFactory.getLogger(SourceDamage.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /**
   * Lists the losses that the source has noticed, and the tables of which only the free space map
   * is left. The map is checked again, because the table may have just been dropped.
   */
  private static final String LOST_FILES =
      """
      with folders(path) as (
        select 'base/' || oid from pg_database
        union all select concat_ws('/', 'pg_tblspc', space, version, oid)
          from pg_ls_dir('pg_tblspc', true, false) space,
            pg_ls_dir('pg_tblspc/' || space, true, false) version,
            pg_database
         where starts_with(version, 'PG_'))
      select regexp_split_to_table(encode(pg_read_binary_file(mark, 0, 65536, true), 'escape'), '\\n')
        from unnest(array['%s', '%s']) mark
      union all select file
        from folders, pg_ls_dir(path, true, false) name, concat(path, '/', left(name, -4)) file
       where case when name ~ '^[0-9]+_fsm$' then pg_stat_file(file, true) is null
          and (pg_stat_file(file || '_fsm', true)).size > 0 end
      limit 1000
      """
          .formatted(LossMark.NAME, LossMark.UNVERIFIED_NAME);

  /**
   * Returns why the directory must be set aside, now that the clone is complete. A file that the
   * backup or the source has reported may be intact only here. {@link ReplacedData} looks for other
   * damage later.
   */
  Optional<Reason> afterClone(Optional<Reason> before, Upstream source, Path clone)
      throws IOException {
    if (before.flatMap(Reason::doubt).isPresent()) {
      return before;
    }
    return Stream.concat(
            new DamagedFiles(clone).files().stream(), LossMark.in(clone).files().stream())
        .filter(this::isHere)
        .findFirst()
        .map(file -> new Reason(Optional.of(doubt(file, source.member().name()))))
        .or(() -> before);
  }

  static String doubt(String file, String source) {
    return "the file %s is damaged on %s, whose disk may be faulty".formatted(file, source);
  }

  private boolean isHere(String file) {
    return !file.isEmpty()
        && Stream.of(folder.data, folder.side.rewind)
            .anyMatch(it -> it.resolve(file).toFile().length() > 0);
  }

  /** Describes a file that the source has lost, and of which this may be the only intact copy. */
  Optional<String> lostOn(Upstream source, Attempt attempt) {
    attempt.begin(Attempt.Step.onSource("looking for files that the source has lost"));
    try (Session session =
        attempt.opened(sessions.forCloneChecks(source, Sessions.APPLICATION_NAME, TIMEOUT))) {
      List<String> lostHere = lostHere();
      return session.column(LOST_FILES).stream()
          .filter(file -> isHere(file) && !lostHere.contains(file))
          .findFirst()
          .map(file -> "%s has lost the file %s".formatted(source.member(), file));
    } catch (SQLException | IOException e) {
      attempt.requireWanted();
      // A failed precaution must not leave the cluster without a standby.
      LOG.warn("cannot check whether {} has lost files: {}", source.member(), Failures.describe(e));
      return Optional.empty();
    }
  }

  private List<String> lostHere() {
    try {
      return LossMark.in(folder.data).files();
    } catch (IOException e) {
      return List.of(); // The directory is damaged, and any of its files may be intact.
    }
  }
}
