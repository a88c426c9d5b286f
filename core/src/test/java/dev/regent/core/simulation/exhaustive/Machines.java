package dev.regent.core.simulation.exhaustive;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.simulation.exhaustive.Host.Firewall;
import dev.regent.core.simulation.exhaustive.Host.Folder;
import dev.regent.core.simulation.member.ShellClause;
import dev.regent.core.voter.StillWitness;
import java.util.List;
import java.util.Optional;

/** Starts and stops machines and nodes, and opens and blocks client access. */
final class Machines {
  private final Succession play;

  Machines(Succession play) {
    this.play = play;
  }

  void crash(int who) {
    killNode(who);
    play.databases().end(who);
    play.firewall(who, it -> Firewall.CLOSED);
  }

  /** PostgreSQL and the firewall stay as they are. */
  void killNode(int who) {
    play.envelopes().orphaned(who);
    play.host(who, play.host(who).node(Optional.empty()));
  }

  /**
   * Blocks client access, kills the processes of an earlier run, and then inspects the data
   * directory.
   */
  void boot(int who) {
    play.databases().end(who);
    play.firewall(who, it -> Firewall.CLOSED);
    Host.Node node =
        new Host.Node(
            play.scenario().begun(play.now()),
            StillWitness.begin(play.host(who).folder().isPresent(), play.now()),
            Optional.empty(),
            Optional.empty(),
            List.of());
    play.host(who, play.host(who).node(Optional.of(node)));
    play.tell(who, play.host(who).record().told());
    if (!play.rules(who).isArbiter()) {
      play.tell(
          who,
          new Event.DirectoryFound(
              play.host(who).folder().map(Folder::seen).orElse(Event.Directory.ABSENT)));
    }
    play.tell(who, new Event.Ticked());
  }

  void obey(int who, Effect.ToFence effect) {
    switch (effect) {
      case Effect.OpenClientAccess(Moment(long until)) -> {
        play.firewall(who, it -> it.until(until > play.now() ? until : 0));
        play.soon(who, new Event.ClientAccessChanged(until > play.now()));
      }
      case Effect.BlockClientAccess close -> {
        play.firewall(who, it -> it.until(0));
        play.soon(who, new Event.ClientAccessChanged(false));
      }
      case Effect.AdmitReaders(boolean admitted) -> {
        if (admitted || play.keeps(ShellClause.S9_READERS_ARE_SHUT_OUT)) {
          play.firewall(who, it -> it.readers(admitted));
        }
        play.soon(who, new Event.ReaderAccessChanged(admitted));
      }
      case Effect.HoldSessions hold ->
          throw new IllegalStateException("this model never reports an overdue renewal");
      case Effect.BlockUpstream(var upstream) -> play.firewall(who, it -> it.blocked(upstream));
    }
  }

  /** Expires leases, times out dead streams, and ticks every clock. */
  void passTime() {
    long before = play.now();
    play.world(play.world().time(play.world().time() + 1));
    play.databases().streams().timeOut();
    for (int i = 0; i < play.size(); i++) {
      long until = play.host(i).firewall().until();
      if (before < until && until <= play.now()) {
        play.firewall(i, it -> it.until(0));
        play.soon(i, new Event.ClientAccessChanged(false));
      }
      int who = i;
      play.soon(() -> play.look(who));
    }
  }
}
