package dev.regent.core.simulation.member;

import dev.regent.core.replication.RemoteWrite;
import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.simulation.model.Server;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.MemberId;
import java.util.List;

/**
 * Enables {@code remote_write} once every standby has recorded it, like the real {@code
 * RemoteWriteSwitch} (S4).
 */
final class RemoteWriteSwitch {
  private static final long AGAIN = 2 * Scheduler.SECOND;

  private final Node node;
  private final Server server;
  private long round;
  private RemoteWrite progress = new RemoteWrite(List.of());

  RemoteWriteSwitch(Node node) {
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
    progress = RemoteWrite.begin(node.member().rules().data(), node.othersInSite());
    for (MemberId standby : progress.unready()) {
      node.environment()
          .post(
              node,
              standby,
              new Request.ConfirmFromMemory(),
              answer -> {
                if (mine == round) {
                  progress = progress.answered(standby, answer);
                  server.relyOnMemory(progress.isSafe());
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
