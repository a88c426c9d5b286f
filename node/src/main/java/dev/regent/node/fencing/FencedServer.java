package dev.regent.node.fencing;

import java.util.concurrent.CompletionStage;

/** The operations on PostgreSQL that {@link ProcessFence} needs, because it has no firewall. */
public interface FencedServer {

  /**
   * Opens or blocks client access in PostgreSQL itself. Does nothing if access is already as
   * requested.
   *
   * @return whether access is open; complete when the change is in force
   */
  CompletionStage<Boolean> admit(boolean clients);

  /** Kills all processes of PostgreSQL at once. The result is complete when none is left. */
  CompletionStage<Void> kill();
}
