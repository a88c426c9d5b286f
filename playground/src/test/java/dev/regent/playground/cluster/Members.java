package dev.regent.playground.cluster;

import dev.regent.playground.machine.Signals;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Inspects and disturbs a member in ways that only tests need. */
public final class Members {
  private Members() {}

  /** Returns the member's addresses as options for {@code regent add}. */
  public static List<String> addressOptions(Member member) {
    return List.of(
        "--host=127.0.0.1",
        "--port=" + member.address().port(),
        "--ring-port=" + member.address().ringPort(),
        "--management-port=" + member.address().managementPort(),
        "--postgres-port=" + member.address().postgresPort());
  }

  /** Suspends only the postmaster. Open sessions keep working, and new connections hang. */
  public static void suspendPostmaster(Member member) {
    Signals.send("STOP", member.runningPostmaster().pid());
  }

  /** Suspends all PostgreSQL processes with SIGSTOP. */
  public static void suspendPostgres(Member member) {
    ProcessHandle postmaster = member.runningPostmaster();
    suspendPostmaster(member);
    postmaster.children().forEach(child -> Signals.send("STOP", child.pid()));
  }

  /** Returns the process id of the postmaster. */
  public static long postmasterPid(Member member) {
    return member.runningPostmaster().pid();
  }

  /** Suspends the WAL senders of its PostgreSQL, so that standbys receive no more WAL. */
  public static void holdBackWal(Member member) {
    member.postmaster().stream()
        .flatMap(ProcessHandle::children)
        .map(ProcessHandle::pid)
        .filter(Members::sendsWal)
        .forEach(pid -> Signals.send("STOP", pid));
  }

  private static boolean sendsWal(long pid) {
    try {
      return Files.readString(Path.of("/proc", Long.toString(pid), "cmdline"))
          .contains("walsender");
    } catch (IOException e) {
      return false; // It has exited.
    }
  }

  /** Whether the postmaster is running. */
  public static boolean postgresRuns(Member member) {
    return member.postmaster().isPresent();
  }

  /** Returns the node, the guard and all PostgreSQL processes. */
  public static Stream<ProcessHandle> processes(Member member) {
    ProcessHandle node = member.running().toHandle();
    return Stream.concat(Stream.of(node), node.descendants());
  }
}
