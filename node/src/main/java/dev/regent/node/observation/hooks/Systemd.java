package dev.regent.node.observation.hooks;

import dev.regent.node.observation.history.SerialExecutor;
import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.Program;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells systemd when the member is ready, changes its state or stops. Never blocks the caller. It
 * runs {@code systemd-notify}, because the JDK cannot send datagrams to Unix sockets.
 */
public final class Systemd {
  private static final Logger LOG = LoggerFactory.getLogger(Systemd.class);
  private static final int MAX_QUEUED = 10;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final boolean isStartedBySystemd;
  private final Executor thread = new SerialExecutor(MAX_QUEUED, () -> {});

  private Systemd(boolean isStartedBySystemd) {
    this.isStartedBySystemd = isStartedBySystemd;
  }

  /** Returns a notifier for this process. It does nothing unless systemd started the process. */
  public static Systemd ofProcess() {
    return new Systemd(System.getenv("NOTIFY_SOCKET") != null);
  }

  /** Returns a notifier that does nothing, for a member that shares its process with others. */
  public static Systemd none() {
    return new Systemd(false);
  }

  /** Reports that the member is running. Its database may still be starting. */
  public void ready() {
    tell("READY=1");
  }

  /** Sets the text that {@code systemctl status} shows. */
  public void status(String sentence) {
    tell("STATUS=" + sentence);
  }

  public void stopping() {
    tell("STOPPING=1");
  }

  private void tell(String what) {
    if (isStartedBySystemd) {
      thread.execute(() -> run(what));
    }
  }

  private static void run(String what) {
    try {
      Program.of("systemd-notify", what).run(TIMEOUT);
    } catch (IOException e) {
      LOG.warn("cannot notify systemd of {}: {}", what, Failures.describe(e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
