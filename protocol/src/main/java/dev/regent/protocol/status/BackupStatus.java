package dev.regent.protocol.status;

import java.util.Optional;

/**
 * What the backup repository can restore. The times are in ISO 8601.
 *
 * @param text the other values as a sentence
 * @param restorableUntil the latest time that can be restored from the repository alone
 * @param gaps how many time ranges between the earliest and the latest time cannot be restored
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
