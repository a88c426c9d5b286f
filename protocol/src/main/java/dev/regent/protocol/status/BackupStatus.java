package dev.regent.protocol.status;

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
 */
public record BackupStatus(
    String text,
    Optional<String> restorableFrom,
    Optional<String> restorableUntil,
    int gaps,
    Optional<String> verifiedAt,
    Optional<Long> restoreMillis) {}
