package dev.regent.node.addon.pooler.pgbouncer;

import dev.regent.node.settings.syntax.Quoted;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Disconnects the clients that still wait for the old primary after a failover. If its machine has
 * failed silently, TCP would keep retransmitting their last request for about 15 minutes.
 */
final class StaleSessions {
  private StaleSessions() {}

  /**
   * Disconnects the clients whose server connection leads to the old primary. Call this right after
   * a reload has changed the server, while PgBouncer is not paused.
   */
  static void disconnect(Console console, Duration timeout) throws IOException {
    Set<String> linkedClients = new HashSet<>();
    for (Map<String, String> server : console.show("SERVERS", timeout)) {
      if ("1".equals(server.get("close_needed"))) {
        linkedClients.add(server.getOrDefault("link", ""));
      }
    }
    Set<String> databases = new HashSet<>();
    for (Map<String, String> client : console.show("CLIENTS", timeout)) {
      if (!linkedClients.contains(client.get("ptr"))) {
        continue;
      }
      if (client.containsKey("id")) {
        executeIgnoringRejection(console, "KILL_CLIENT " + client.get("id"), timeout);
      } else { // Before version 1.24, PgBouncer can only disconnect all clients of a database.
        databases.add(client.getOrDefault("database", ""));
      }
    }
    for (String database : databases) {
      for (String command : List.of("KILL", "RESUME")) {
        executeIgnoringRejection(console, command + " " + Quoted.identifier(database), timeout);
      }
    }
  }

  private static void executeIgnoringRejection(Console console, String command, Duration timeout)
      throws IOException {
    try {
      console.execute(command, timeout);
    } catch (Console.RejectedException e) {
      // The client has disconnected in the meantime.
    }
  }
}
