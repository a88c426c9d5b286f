package dev.regent.protocol.status;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Optional;

/**
 * What the backup repository can restore. The times are in ISO 8601.
 *
 * @param text a sentence for operators that summarizes the other fields
 * @param restorableUntil the latest time that can be restored from the repository alone
 * @param gaps the number of periods, between the earliest and the latest restorable time, to which
 *     point-in-time recovery is impossible
 * @param verifiedAt when a restore test last passed
 * @param restoreMillis how long the restore took in that test
 * @param second the same for the second repository. The JSON has this key only if there is one
 */
public record BackupStatus(
    String text,
    Optional<String> restorableFrom,
    Optional<String> restorableUntil,
    int gaps,
    Optional<String> verifiedAt,
    Optional<Long> restoreMillis,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<BackupStatus> second) {
  /** The status of a repository that the member has not been able to read. */
  public static final BackupStatus UNREAD =
      new BackupStatus(
          "the repository has not been read",
          Optional.empty(),
          Optional.empty(),
          0,
          Optional.empty(),
          Optional.empty(),
          Optional.empty());

  /** Fills in the field that earlier versions do not send. */
  public BackupStatus {
    second = second == null ? Optional.empty() : second;
  }

  public BackupStatus withText(String other) {
    return new BackupStatus(
        other, restorableFrom, restorableUntil, gaps, verifiedAt, restoreMillis, second);
  }

  public BackupStatus withSecond(BackupStatus other) {
    return new BackupStatus(
        text, restorableFrom, restorableUntil, gaps, verifiedAt, restoreMillis, Optional.of(other));
  }
}
