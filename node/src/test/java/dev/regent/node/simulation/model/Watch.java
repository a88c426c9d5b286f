package dev.regent.node.simulation.model;

import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;

/** Sees what PostgreSQL does that no member of the cluster could see as a whole. */
public interface Watch {

  /** It answers sessions from now on. */
  void started(Server server);

  /** It takes writes from now on. */
  void promoted(Server server, Epoch epoch);

  /** A standby streams although its WAL is not part of the upstream's history. */
  void divergent(MemberId standby, MemberId upstream, Point has, Point streams);

  /** A primary refuses a standby whose WAL is not part of its own history. */
  void refused(MemberId standby);

  /** Its process has exited, for any reason. */
  void exited(Server server);
}
