package dev.regent.node.instance.copy;

import dev.regent.node.disk.Folders;
import dev.regent.node.postgres.sql.Session;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds a later segment of a table that only this data directory has, and that {@code pg_rewind}
 * would delete (S16). A vacuum empties such a file, but never removes it.
 */
record LostSegments(Path data) {
  private static final Pattern ABOVE_TABLES =
      Pattern.compile("base(/\\d+)?|pg_tblspc(/\\d+(/PG_\\w+(/\\d+)?)?)?");
  private static final Pattern SEGMENT =
      Pattern.compile("(base|pg_tblspc/\\d+/PG_\\w+)/\\d+/\\d+\\.\\d+");

  Optional<String> on(Session primary) throws SQLException {
    String segments = segmentsIn(data).collect(Collectors.joining(","));
    // The first file of a dropped table is missing or empty.
    String lost =
        """
        select file from unnest('{%s}'::text[]) file
        where case when pg_stat_file(file, true) is null
          then (pg_stat_file(split_part(file, '.', 1), true)).size > 0 end
        limit 1"""
            .formatted(segments);
    return primary.column(lost).stream().findFirst();
  }

  private Stream<String> segmentsIn(Path folder) {
    return Folders.names(folder)
        .map(folder::resolve)
        .flatMap(
            entry -> {
              String path = data.relativize(entry).toString();
              return ABOVE_TABLES.matcher(path).matches()
                  ? segmentsIn(entry)
                  : Stream.of(path)
                      .filter(it -> SEGMENT.matcher(it).matches() && entry.toFile().length() > 0);
            });
  }
}
