package dev.regent.writer.load.postgres;

import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** Opens sessions with servers. Must not block: actors call it. */
public interface Database {
  /** The connect timeout for a host that is known to run a server. */
  Duration CONNECT_DEADLINE = Duration.ofSeconds(2);

  /** Opens a session; fails after the deadline at the latest, and then leaves no session open. */
  CompletionStage<Session> connect(Address address, Duration deadline);

  /**
   * Opens a read-only session with a standby or, while none accepts readers, with the primary.
   * Fails when every host has failed or timed out, and then leaves no session open.
   */
  CompletionStage<Session> connectReader();

  /** Returns the message of the exception with which a call has failed. */
  static String cause(Throwable thrown) {
    return String.valueOf(Calls.unwrapped(thrown).getMessage());
  }
}
