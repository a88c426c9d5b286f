package dev.regent.core.simulation.member;

import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.simulation.model.Server;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.MemberId;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Enables {@code remote_write} once every standby has recorded it, like the real {@code
 * RemoteWrite} (S4).
 */
final class RemoteWrite {
  private static final long AGAIN = 2 * Scheduler.SECOND;

  private final Node node;
  private final Server server;
  private long round;

  RemoteWrite(Node node) {
    this.node = node;
    this.server = node.member().server();
  }

  /** Repeats the request until all other members have answered. */
  void begin() {
    long mine = ++round; // An answer to an earlier question says nothing about this one.
    if (!server.isRemoteWrite() || server.reliesOnMemory()) {
      return;
    }
    if (!node.environment().keeps(ShellClause.S4_NOTED_BEFORE_RELIED_ON)) {
      server.relyOnMemory(true);
      return;
    }
    SortedSet<MemberId> standbys = new TreeSet<>(node.member().rules().data());
    standbys.retainAll(node.othersInSite());
    for (MemberId standby : List.copyOf(standbys)) {
      node.environment()
          .post(
              node,
              standby,
              new Request.ConfirmFromMemory(),
              answer -> {
                if (mine == round && answer instanceof Answer.ConfirmsFromMemory) {
                  standbys.remove(standby);
                  server.relyOnMemory(standbys.isEmpty());
                }
              });
    }
    node.later(
        AGAIN,
        () -> {
          if (mine == round) {
            begin();
          }
        });
  }
}
