package dev.regent.core.simulation.model;

import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;

/** Observes events in all PostgreSQL servers, which no single member could see. */
public interface Watch {

  /** The server has begun to accept sessions. */
  void started(Server server);

  /** The server has begun to accept writes. */
  void promoted(Server server, Epoch epoch);

  /** A standby streams although its WAL is not part of the upstream's history. */
  void divergent(MemberId standby, MemberId upstream, Point has, Point streams);

  /** A primary refuses a standby whose WAL is not part of its own history, or is too old. */
  void refused(MemberId standby);

  /** Its process has exited, for any reason. */
  void exited(Server server);
}
