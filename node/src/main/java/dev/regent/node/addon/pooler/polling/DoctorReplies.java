package dev.regent.node.addon.pooler.polling;

import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.Threads;
import dev.regent.protocol.text.PlainText;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;

/**
 * A pooler's part of {@code regent doctor}. Members cannot connect to a pooler that listens on
 * {@code localhost}, so the check uses the HTTP requests with which the pooler polls the members.
 * The primary asks for the check in its response to a poll, and the pooler sends the result with a
 * later poll. {@link KnownPoolers} is the primary's part.
 */
public final class DoctorReplies {
  private static final int MAX_PROBLEM_LENGTH = 180;

  private final String identity;
  private final Callable<Optional<String>> check;
  private String requested = "";
  private boolean isRunning;
  private String reply = "";
  private String unfiltered = "";
  private String edit = "";

  /**
   * Creates the replies of the pooler on this port.
   *
   * @param check tests the logins, and returns why clients cannot connect through the pooler, or
   *     empty if they can. It may block
   */
  public DoctorReplies(int port, PgBouncerVersion version, Callable<Optional<String>> check) {
    this.identity =
        "&address=%s&pgbouncer=%d.%d"
            .formatted(encoded(hostName() + ":" + port), version.major(), version.minor());
    this.check = check;
  }

  /** Returns the parameters to append to the query of the next poll. */
  synchronized String parameters() {
    return identity + unfiltered + edit + reply;
  }

  /** Reports the operator's setting that has turned the statement filter off, if there is one. */
  public synchronized void reportUnfiltered(Optional<String> setting) {
    unfiltered = setting.map(text -> "&unfiltered=" + encoded(text)).orElse("");
  }

  /** Reports the edit of a generated file that is in effect, and the copies of replaced edits. */
  public synchronized void reportEdits(Optional<String> inEffect, List<Path> copies) {
    String kept = copies.stream().map(Path::toString).collect(Collectors.joining(","));
    edit = optional("edit", inEffect.orElse("")) + optional("kept", kept);
  }

  private static String optional(String name, String text) {
    return text.isEmpty()
        ? ""
        : "&%s=%s".formatted(name, encoded(PlainText.of(text, MAX_PROBLEM_LENGTH)));
  }

  /** Handles the primary's request for a check; the ID is empty if it requests none. */
  synchronized void request(String id) {
    if (id.isEmpty()) {
      reply = "";
      requested = "";
    } else if (!id.equals(requested) && !isRunning) {
      requested = id;
      isRunning = true;
      Threads.virtual("doctor", () -> finish(id, problem()));
    }
  }

  private String problem() {
    try {
      return check.call().orElse("");
    } catch (Exception e) {
      return Failures.describe(e);
    }
  }

  private synchronized void finish(String id, String problem) {
    isRunning = false;
    reply =
        "&check=%s&problem=%s"
            .formatted(encoded(id), encoded(PlainText.of(problem, MAX_PROBLEM_LENGTH)));
  }

  private static String hostName() {
    try {
      return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
    } catch (IOException e) {
      return "unknown";
    }
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }
}
