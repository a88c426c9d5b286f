package dev.regent.node.addon.setup.host;

import dev.regent.node.disk.DataLocation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Moves a stopped database into a subdirectory of its data directory, and back, by renaming its
 * files. Regent needs that if it cannot rename the data directory itself or work next to it.
 */
public record Subdirectory(Host host, Path data) {
  /** PG_VERSION moves last, so no server starts on half of the files, and this can be repeated. */
  private static final String MOVE_BACK =
      """
      cd "$0" || exit 0
      [ ! -e PG_VERSION ] || { rmdir "$1$2" 2>/dev/null || true; exit 0; }
      for folder in "$1$2" "$1"; do
        [ -e "$folder/PG_VERSION" ] && [ ! -L "$folder" ] || continue
        find "$folder" -mindepth 1 -maxdepth 1 ! -name PG_VERSION -exec mv -n -t . {} +
        [ "$(ls -A "$folder")" = PG_VERSION ] || { echo "$0 and $0/$folder have files of the same name" >&2; exit 1; }
        sync . "$folder"
        mv "$folder/PG_VERSION" .
        rmdir "$folder"
        sync .
      done""";

  /** Whether the data directory is a mount point, or in a directory of another user. */
  public boolean isNeeded() throws IOException {
    Path real = data.toRealPath();
    PostgresUser postgres = new PostgresUser(host);
    return postgres.run("mountpoint", "-q", real).succeeded()
        || !postgres.run("test", "-w", real.resolveSibling("")).succeeded();
  }

  public Path path() {
    return data.resolve(DataLocation.SUBDIRECTORY);
  }

  /** Describes what the move means for other programs, if it is needed. */
  public Optional<String> effect() throws IOException {
    return isNeeded() ? Optional.of(effect(data, path())) : Optional.empty();
  }

  /**
   * Returns the {@link #effect} if the operator must accept it, because Patroni's tools or WAL
   * archiving may depend on the path. Otherwise only prints it, so that the scripts for earlier
   * releases keep working.
   */
  public Optional<String> announce(LocalServer server) throws IOException {
    Optional<String> effect = effect();
    if (effect.isPresent()
        && server.supervisedMembers().isEmpty()
        && new PostgresUser(host).psql(server, "show archive_mode").text().equals("off")) {
      host.say("  %s", effect.get());
      return Optional.empty();
    }
    return effect;
  }

  /** Describes what {@link #leave} means for other programs, if it would move the database. */
  public Optional<String> effectOfLeaving() {
    return DataLocation.of(data).equals(data)
        ? Optional.empty()
        : Optional.of(
            effect(path(), data)
                + ". Then move any folder %1$s.kept, %1$s.former, %1$s.backup or %1$s.restore out of it, because base backups would copy it"
                    .formatted(DataLocation.SUBDIRECTORY));
  }

  private static String effect(Path from, Path to) {
    return ("data_directory would move from %s to %s, which stops archiving and backups that name"
            + " the old path: change it afterwards, for example in pgBackRest's pg1-path")
        .formatted(from, to);
  }

  public void enter() throws IOException {
    new PostgresUser(host).run("regent", "move-data", data).orFail();
    host.say(
        "The database is now in %s, because Regent needs to create directories next to it.",
        path());
  }

  /** Reverts {@link #enter}. Does nothing if the database is not in the subdirectory. */
  public void leave() throws IOException {
    new PostgresUser(host)
        .run("sh", "-ec", MOVE_BACK, data, DataLocation.SUBDIRECTORY, DataLocation.MOVING)
        .orFail();
  }
}
