package dev.regent.node.addon.setup.bundle;

import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.PostgresUser;
import dev.regent.node.addon.setup.host.SetupException;
import dev.regent.protocol.values.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * The backup repository of a cluster.
 *
 * @param location the value of {@code --backup}; empty if backups are off
 */
public record BackupRepository(String location) {
  public boolean isSet() {
    return !location.isEmpty();
  }

  /**
   * Returns the keys of an S3-compatible store by file name. The backup add-on validates the
   * location, apart from the characters that would need quoting in pgBackRest's commands.
   */
  public Map<String, String> keys(Map<String, String> environment) {
    if (location.matches("(?s).*[\"\\\\\\s].*")) {
      throw new SetupException(
          "the backup repository must not contain quotes, backslashes or spaces");
    }
    if (location.matches("s3://.+")) {
      String key = environment.getOrDefault("AWS_ACCESS_KEY_ID", "");
      String secret = environment.getOrDefault("AWS_SECRET_ACCESS_KEY", "");
      if (key.isEmpty() || secret.isEmpty()) {
        throw new SetupException(
            "an S3 repository needs keys: export AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
      }
      return Map.of("s3-key", key + "\n", "s3-secret", secret + "\n");
    }
    return Map.of();
  }

  /** Throws if this member needs pgBackRest and does not have it. */
  public void checkProgram(Host host, Member me) throws IOException {
    boolean needed = isSet() && (me.role() == Member.Role.DATA || folder(me).isPresent());
    if (needed && !host.has("pgbackrest")) {
      throw new SetupException(
          "pgbackrest is not installed, and the cluster's backups need it here: run %s",
          host.installCommand("pgbackrest"));
    }
  }

  /** Creates the repository's directory if this member writes to it. */
  public void prepare(Host host, Member me) throws IOException {
    Optional<Path> folder = folder(me).map(host::path);
    if (folder.isEmpty()) {
      return;
    }
    if (!Files.isDirectory(folder.get())) {
      String create = "umask 022 && install -d -o postgres -g postgres -m 0750 \"$0\"";
      host.programs().run("sh", "-c", create, folder.get().toString()).orFail();
    }
    if (!new PostgresUser(host).run("test", "-w", folder.get()).succeeded()) {
      throw new SetupException(
          "the user postgres cannot write to the backup repository %s: make it the owner",
          folder.get());
    }
  }

  /** Whether the data members connect to a pgBackRest server on this member. */
  public boolean isServedBy(Member member) {
    return folder(member).isPresent()
        || (location.contains("://") && member.role() == Member.Role.DATA);
  }

  /** Returns the repository's directory if this member writes to it. */
  public Optional<String> folder(Member me) {
    String prefix = me.role() == Member.Role.DATA ? "" : me.name().name() + ":";
    return location.startsWith(prefix + "/")
        ? Optional.of(location.substring(prefix.length()))
        : Optional.empty();
  }
}
