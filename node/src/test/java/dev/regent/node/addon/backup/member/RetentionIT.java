package dev.regent.node.addon.backup.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.regent.node.addon.backup.BackedUp;
import dev.regent.node.addon.backup.catalog.Backup;
import dev.regent.node.addon.backup.repository.RepositoryWriter;
import dev.regent.node.runtime.Failures;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Expires real backups whose times were changed, as by a wrong clock or the passing of days. */
@NeedsPostgres
@Area("repositories")
class RetentionIT {
  private static final Pattern TIME = Pattern.compile("(?<=\"backup-timestamp-st(art|op)\":)\\d+");

  @TempDir Path folder;

  @Test
  void aBackupFromAWrongClockIsReportedAndExpiresNoOtherBackup() throws Exception {
    try (BackedUp one = new BackedUp("one", folder).asFirstPrimary()) {
      Backup oldest = one.backUp();
      shift(one.backUp(), Duration.ofDays(-30));
      Backup future = one.backUp();
      assertThat(one.repository.stanza().backups()).hasSize(3).first().isEqualTo(oldest);

      shift(future, Duration.ofDays(30));
      Watched watched = new Watched(one);
      assertThat(watched.findings())
          .singleElement()
          .satisfies(
              it -> {
                assertThat(it.code()).isEqualTo(ProblemCode.BACKUP_IN_FUTURE);
                assertThat(it.command()).contains("regent backup");
              });
      one.backUp();
      assertThat(watched.codes()).isEmpty();
      assertThat(one.repository.stanza().backups()).hasSize(4);
    }
  }

  @Test
  void backupsOutsideTheWindowStillExpire() throws Exception {
    try (BackedUp one =
        new BackedUp("one", folder, BackedUp.repositoryAnd(folder, "backup.retention = 1d"))
            .asFirstPrimary()) {
      List<Backup> backups = List.of(one.backUp(), one.backUp());
      shift(backups.getFirst(), Duration.ofHours(-50));
      shift(backups.getLast(), Duration.ofHours(-26));
      Backup newest = one.backUp();

      assertThat(one.repository.stanza().backups())
          .extracting(Backup::label)
          .containsExactly(backups.getLast().label(), newest.label());
    }
  }

  @Test
  void aRefusalToExpireTheLastUndamagedBackupIsExplained() throws Exception {
    try (BackedUp one =
        new BackedUp("one", folder, BackedUp.repositoryAnd(folder, "backup.retention = 1d"))
            .asFirstPrimary()) {
      List<Backup> backups = List.of(one.backUp(), one.backUp());
      shift(backups.getFirst(), Duration.ofHours(-50));
      shift(backups.getLast(), Duration.ofHours(-26));
      edit(
          backups.getLast(),
          line -> line.replace("\"backup-error\":false", "\"backup-error\":true"));

      Throwable refusal =
          catchThrowable(() -> RepositoryWriter.onPrimary(one.repository).expire(line -> {}));

      if (one.repository.pgBackRest().isAtLeast(60)) {
        assertThat(RepositoryRemedies.of(Failures.describe(refusal)))
            .contains("repair the database");
        assertThat(one.repository.stanza().backups()).hasSize(2);
      } else {
        assertThat(refusal).isNull();
      }
    }
  }

  private void shift(Backup backup, Duration error) throws Exception {
    edit(
        backup,
        line ->
            TIME.matcher(line)
                .replaceAll(it -> Long.toString(Long.parseLong(it.group()) + error.toSeconds())));
  }

  /** Edits pgBackRest's list of backups. Its checksum covers the other entries, written as JSON. */
  private void edit(Backup backup, UnaryOperator<String> change) throws Exception {
    Path file = folder.resolve("repository/backup/regent/backup.info");
    List<String> lines = new ArrayList<>();
    Map<String, StringJoiner> sections = new LinkedHashMap<>();
    String section = "";
    for (String line : Files.readAllLines(file)) {
      String text = line.startsWith(backup.label() + "=") ? change.apply(line) : line;
      if (text.startsWith("[")) {
        section = text.substring(1, text.length() - 1);
      } else if (text.startsWith("backrest-checksum=")) {
        continue;
      } else if (!text.isEmpty()) {
        sections
            .computeIfAbsent(section, it -> new StringJoiner(",", "\"" + it + "\":{", "}"))
            .add("\"" + text.replaceFirst("=", "\":"));
      }
      lines.add(text);
    }
    String json =
        sections.values().stream()
            .map(StringJoiner::toString)
            .collect(Collectors.joining(",", "{", "}"));
    byte[] checksum =
        MessageDigest.getInstance("SHA-1").digest(json.getBytes(StandardCharsets.UTF_8));
    lines.add("backrest-checksum=\"%s\"".formatted(HexFormat.of().formatHex(checksum)));
    Files.write(file, lines);
    Files.write(file.resolveSibling("backup.info.copy"), lines);
  }
}
