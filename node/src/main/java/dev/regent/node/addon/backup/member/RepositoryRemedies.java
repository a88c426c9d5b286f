package dev.regent.node.addon.backup.member;

import dev.regent.core.report.Remedies;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Chooses the advice for an error of pgBackRest. */
final class RepositoryRemedies {
  private static final List<Map.Entry<String, String>> ROWS =
      List.of(
          Map.entry(
              "AuthorizationFailure|AuthenticationFailed|repo1-azure-key",
              "Azure rejects this member: correct the file azure-key or the account's network rules, then run regent reload"),
          Map.entry(
              "oldest retained backup .* invalid page checksum",
              "pgBackRest keeps the older backups, which may have the only intact copy of the damaged pages: restore what you need from them, repair the database, and take a full backup. The expiry resumes when that backup is older than the retention"),
          Map.entry(
              "wrong or missing passphrase",
              "the repository has another passphrase: restore the original file backup-passphrase, then run regent reload"),
          Map.entry(
              "ContainerNotFound",
              "the container does not exist: create it, or correct regent.backup.repository"),
          Map.entry(
              "public key authentication failed",
              "the SFTP server rejects this member: correct the user or the file sftp-key, or add its public key to authorized_keys on the server"),
          Map.entry(
              "known hosts failure",
              "the SFTP server's host key is not trusted: verify it, and put it into the file sftp-known-hosts"));

  private RepositoryRemedies() {}

  static String of(String error) {
    return ROWS.stream()
        .filter(row -> Pattern.compile(row.getKey()).matcher(error).find())
        .map(Map.Entry::getValue)
        .findFirst()
        .orElseGet(() -> Remedies.forRepository(error));
  }
}
