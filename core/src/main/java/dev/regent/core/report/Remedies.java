package dev.regent.core.report;

import dev.regent.core.values.KernelError;
import dev.regent.core.values.PostgresMessage;
import dev.regent.core.values.ProcessFailure;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Names the one cause that an error of PostgreSQL, its driver or the kernel shows, and its remedy.
 * The first row that matches applies. The advice decides nothing.
 *
 * <p>No remedy suggests that the primary is down. If it is, the status reports that as the root
 * cause, so an operator reads these remedies while the primary's node answers.
 */
public final class Remedies {
  private record Row(Pattern error, String remedy) {}

  private static final String DAMAGED =
      "this member's files are damaged: check its disk. Regent clones it again while another member is the primary. If no member can start, put the missing files back, or restore a backup with regent restore";

  /** The kernel's errors, which may come from the primary if they are about replication. */
  private static final List<Row> MACHINE =
      List.of(
          row(
              KernelError.DISK_FULL.regex(),
              "the disk is full: enlarge it, or delete files that do not belong to PostgreSQL"),
          row(
              KernelError.DISK_FAILING.regex(),
              "the disk or file system is failing: read the kernel's log with dmesg, and repair or replace the disk"),
          row(
              KernelError.READ_ONLY.regex(),
              "the file system is read-only: look for a disk error with dmesg, and mount it for writing"),
          row(
              KernelError.NO_MEMORY.regex() + "|signal 9",
              "the machine or container lacks memory: add memory, or lower shared_buffers"),
          row(
              KernelError.NO_FILE_HANDLES.regex(),
              "the limit on open files is too low: raise it for the node"),
          row(
              KernelError.DENIED.regex() + "|wrong ownership",
              "the node's user may not use that path: correct its owner and mode"));

  private static final List<Row> CONNECTION =
      List.of(
          row(
              "password authentication failed",
              "the primary has another password for that role: copy the role's file in postgres.secrets from the primary to this member"),
          row(
              "pg_hba\\.conf",
              "the primary does not admit the address in the error: make this member connect from the address in the member list"),
          row(
              "certificate (verify failed|has expired|expired)|unknown ca|bad certificate|PKIX|does not match host name",
              "a certificate was rejected: check the expiry dates of both members' certificates, and compare their authority.crt"),
          row(
              "could not translate host name|cannot resolve|Name or service not known",
              "the primary's host name does not resolve: correct this machine's DNS or /etc/hosts"),
          row(
              "Connection (to \\S+ )?refused",
              "the connection is refused: while the primary accepts clients, either a firewall rejects its PostgreSQL port, or its listen_addresses lacks that address"),
          row(
              "No route to host|Network is unreachable",
              "there is no route to the primary: check this member's routes, and whether a firewall rejects the PostgreSQL port"),
          row(
              "Read timed out|due to timeout",
              "the primary stopped answering on an open connection: if its PostgreSQL does not hang, packets are lost, so check the MTU and the firewalls between the two members"),
          row(
              "timed out|timeout expired",
              "the primary's PostgreSQL port does not reply: check whether a firewall drops the packets to that port, or the replies"),
          row(
              "exceeds \"?max_wal_senders",
              "the primary has no free WAL sender: stop other replication clients, or raise max_wal_senders"),
          row(
              "too many clients|remaining connection slots",
              "the primary has no free connection: end unused sessions there"),
          row(
              "the database system is ",
              "the primary is starting or stopping; this member connects when it is ready"),
          row(
              PostgresMessage.SHARED_MEMORY_DELETED.regex(),
              "the primary's files in /dev/shm were deleted or changed, so it rejects all logins until its PostgreSQL restarts"),
          row(
              "replication slot \\S+ (does not exist|is active)",
              "the primary has not prepared this member's slot yet; if this lasts for a minute, read the primary's log"));

  private static final List<Row> CLONE =
      List.of(
          row(
              ProcessFailure.WAL_REMOVED,
              "the source removes WAL before this member has received it: raise the limit with regent config set max_slot_wal_keep_size, and check the network link and this member's disk"),
          row(
              "Free some space",
              "enlarge this member's disk, or clone while clients write less; regent explain NO_SPACE_FOR_CLONE has a procedure that needs less space"),
          row(
              "the source has sent no data",
              "check the network link, and whether the source or its disk hangs"),
          row(
              "ERROR: +could not open (file|directory) .*Permission denied",
              "the source of the clone, usually the primary, cannot read that path in its own data directory: give the user postgres access to it there, or move it away"));

  private static final List<Row> STREAM =
      List.of(
          row(
              ProcessFailure.WAL_REMOVED,
              "the primary no longer has the WAL that this standby needs, so Regent restores it from the archive or clones the standby"),
          row(
              "incorrect resource manager data checksum|incorrect prev-link|invalid magic number",
              "a WAL record is damaged: check the disks of the primary and of this member, and take a new backup"),
          row(
              "server's history|is ahead of the WAL flush|is behind recovery timeline",
              "this standby has WAL that the primary lacks; Regent rewinds it or reports DATA_DIVERGED"));

  private static final List<Row> START =
      List.of(
          row(
              "Address already in use",
              "another process uses PostgreSQL's port: find it with ss -ltnp on this member, and stop it"),
          row(
              "Cannot assign requested address",
              "this machine does not have an address in listen_addresses: correct that setting"),
          row(
              "server's history|does not contain minimum recovery point",
              "this member's data belongs to another timeline. Regent clones it again while another member is the primary"),
          row(
              "has invalid permissions",
              "others can write to the data directory: run chmod 700 on it"),
          row(
              "could not (load library|access file \\S+ No such file)",
              "the library is missing: install its package on this member, or remove it from shared_preload_libraries"),
          row(
              PostgresMessage.CIPHERS_INVALID.regex(),
              "ssl_ciphers has no usable cipher: remove it with regent config unset ssl_ciphers, or from application.conf"),
          row(
              "could not load (server certificate|private key|root certificate)|private key file",
              "PostgreSQL cannot use that certificate or key: correct the file, its owner and its mode"),
          row(
              "invalid value for parameter|unrecognized configuration parameter|contains errors",
              "PostgreSQL rejects that setting: remove it with regent config unset, or from the file that the error names"),
          row(
              "could not locate .*checkpoint record|WAL ends before|invalid page|relation mapping file|incorrect checksum in control file",
              DAMAGED));

  /** The errors of pgBackRest. */
  private static final List<Row> REPOSITORY =
      List.of(
          row(
              "unable to get address",
              "the host name in the error does not resolve: correct this machine's DNS or /etc/hosts"),
          row(
              "Connection refused",
              "the host in the error refuses the connection: start its node or service, or open that port in its firewall"),
          row(
              "timeout connecting|Connection timed out|No route to host|Network is unreachable",
              "the host in the error does not reply: start it if it is off, and otherwise check the routes and the firewalls"),
          row(
              "unable to verify certificate|unable to find hostname",
              "the repository's certificate is not trusted for that host: check its expiry date, its names and its authority"),
          row(
              "request failed with 40[13]",
              "the store rejects this member: correct the files s3-key and s3-secret or the bucket's policy, then run regent reload"),
          row(
              "NoSuchBucket",
              "the bucket does not exist: create it, or correct regent.backup.repository"),
          row(
              "CryptoError",
              "the repository has another passphrase: restore the original file backup-passphrase, then run regent reload"),
          row(
              "was not archived before",
              "the primary does not archive its WAL in time: read the errors of archive_command in its log"),
          row(
              KernelError.DISK_FULL.regex(),
              "the disk with that path is full: enlarge it. Never delete files from the repository by hand"));

  private Remedies() {}

  /** Returns the advice for a failed backup, restore test or access to the repository. */
  public static String forRepository(String error) {
    // Regent's own errors name their cause.
    return find(error, REPOSITORY, List.of())
        .orElse(
            "if the error does not show the cause, read the lines before it in this member's log");
  }

  static String forStream(String error) {
    return find(error, "PostgreSQL's log on this member and on the primary", STREAM, CONNECTION);
  }

  static String forClone(String error) {
    return find(error, "the logs of this member and of the primary", CLONE, CONNECTION);
  }

  /** Also applies to {@code initdb}, which starts a server too. */
  static String forStart(String error) {
    return find(error, "PostgreSQL's log on this member", START, List.of());
  }

  static String forStart(ProcessFailure failure) {
    return failure.ofData()
        ? find(failure.sentence(), START, List.of()).orElse(DAMAGED)
        : forStart(failure.sentence());
  }

  static String forWrite(String error) {
    return find(error, "this member's log, and the kernel's with dmesg", List.of(), List.of());
  }

  /** Returns the remedy for an error of the machine, such as a full disk, if this is one. */
  public static Optional<String> forMachine(String error) {
    return find(error, List.of(), List.of());
  }

  private static String find(String error, String logs, List<Row> first, List<Row> second) {
    return find(error, first, second)
        .orElse("the error does not show the cause: read the lines before it in " + logs);
  }

  private static Optional<String> find(String error, List<Row> first, List<Row> second) {
    return Stream.of(first, second, MACHINE)
        .flatMap(List::stream)
        .filter(row -> row.error().matcher(error).find())
        .map(Row::remedy)
        .findFirst();
  }

  private static Row row(String error, String remedy) {
    return new Row(Pattern.compile(error), remedy);
  }
}
