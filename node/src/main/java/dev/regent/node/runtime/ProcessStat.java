package dev.regent.node.runtime;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The state of a process at one moment, from {@code /proc/PID/stat}; see proc(5). */
public final class ProcessStat {
  /** The kernel's flag {@code PF_EXITING}. */
  private static final int EXITING = 4;

  /** The fields, beginning with the third. A process that no longer exists has only a state. */
  private final String[] fields;

  private ProcessStat(String... fields) {
    this.fields = fields;
  }

  public static ProcessStat of(long pid) {
    try {
      String stat = Files.readString(Path.of("/proc", Long.toString(pid), "stat"));
      return new ProcessStat(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1));
    } catch (IOException e) {
      return new ProcessStat("X");
    }
  }

  /** Returns a letter, such as {@code S} for interruptible sleep or {@code T} for suspended. */
  public String state() {
    return fields[0];
  }

  /** Whether the process exists and is not a zombie. In a container, zombies may stay forever. */
  public boolean isAlive() {
    return !state().equals("Z") && !state().equals("X");
  }

  /** Whether the process is alive and has not begun to exit. */
  public boolean isActive() {
    return isAlive() && (Long.parseLong(fields[6]) & EXITING) == 0;
  }

  /** Returns the start time, or an empty string unless the process is alive. */
  public String startTime() {
    return isAlive() ? fields[19] : "";
  }

  /** Returns the nice value, or 0 unless the process is alive. */
  public int nice() {
    return isAlive() ? Integer.parseInt(fields[16]) : 0;
  }

  /** Returns the CPU time so far, or 0 unless the process is alive. */
  public long cpuTicks() {
    return isAlive() ? Long.parseLong(fields[11]) + Long.parseLong(fields[12]) : 0;
  }

  public boolean isChildOf(long parent) {
    return isAlive() && Long.parseLong(fields[1]) == parent;
  }

  boolean isAliveInSession(long session) {
    return isAlive() && Long.parseLong(fields[3]) == session;
  }
}
