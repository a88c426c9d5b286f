package dev.regent.core.simulation.exhaustive;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.State;
import dev.regent.core.values.BegunPromotion;
import dev.regent.core.voter.SimulatedWitness.OnDisk;
import dev.regent.core.voter.StillWitness;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.MemberId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** A machine: its witness record, its firewall, and its node and PostgreSQL if they are running. */
record Host(
    OnDisk record,
    Optional<Node> node,
    Optional<Folder> folder,
    Optional<Server> server,
    Firewall firewall) {

  /** The state of a running node, which is lost in a crash. */
  record Node(
      State state,
      StillWitness.Mind mind,
      Optional<Effect.Ask> question,
      Optional<Effect.SendHeartbeats> heartbeat,
      List<Effect.ToServer> orders) {

    /**
     * Uses the state's identity, because hashing it is slow. {@link MemoizedCore} makes equal
     * states identical.
     */
    @Override
    public int hashCode() {
      return Objects.hash(System.identityHashCode(state), mind, question, heartbeat, orders);
    }

    Node state(State next) {
      return new Node(next, mind, question, heartbeat, orders);
    }

    Node mind(StillWitness.Mind next) {
      return new Node(state, next, question, heartbeat, orders);
    }

    Node question(Effect.Ask next) {
      return new Node(state, mind, Optional.of(next), heartbeat, orders);
    }

    Node heartbeat(Optional<Effect.SendHeartbeats> next) {
      return new Node(state, mind, question, next, orders);
    }

    Node orders(List<Effect.ToServer> next) {
      return new Node(state, mind, question, heartbeat, List.copyOf(next));
    }

    Node without(Effect.ToServer effect) {
      List<Effect.ToServer> left = new ArrayList<>(orders);
      left.remove(effect);
      return orders(left);
    }
  }

  /** A data directory. */
  record Folder(
      Copy copy,
      Optional<BegunPromotion> promotion,
      boolean primarys,
      Wal wal,
      Optional<MemberId> upstream,
      InSyncSet list) {

    Folder wal(Wal next) {
      return new Folder(copy, promotion, primarys, next, upstream, list);
    }

    Folder upstream(Optional<MemberId> next) {
      return new Folder(copy, promotion, primarys, wal, next, list);
    }

    Folder list(InSyncSet next) {
      return new Folder(copy, promotion, primarys, wal, upstream, next);
    }

    Folder promoting(BegunPromotion begun) {
      return new Folder(copy, Optional.of(begun), primarys, wal, upstream, list);
    }

    Folder ofPrimary() {
      return new Folder(copy, promotion, true, wal, Optional.empty(), list);
    }

    Event.Directory seen() {
      return new Event.Directory(
          Optional.of(copy), Optional.of("system"), promotion, Optional.empty());
    }
  }

  /**
   * A running PostgreSQL server.
   *
   * @param receiver the member from which it streams
   * @param senders its standbys, with the position that each has confirmed
   * @param released the position up to which commits no longer wait
   */
  record Server(
      boolean recovery,
      Epoch epoch,
      Optional<MemberId> receiver,
      SortedMap<Copy, Integer> senders,
      int released) {
    static Server started(boolean recovery, int length) {
      return new Server(
          recovery, Epoch.NONE, Optional.empty(), Collections.emptySortedMap(), length);
    }

    Server receiver(Optional<MemberId> next) {
      return new Server(recovery, epoch, next, senders, released);
    }

    Server sender(Copy copy, int confirmed) {
      SortedMap<Copy, Integer> all = new TreeMap<>(senders);
      all.put(copy, confirmed);
      return new Server(recovery, epoch, receiver, all, released);
    }

    Server withoutSender(Copy copy) {
      SortedMap<Copy, Integer> all = new TreeMap<>(senders);
      all.remove(copy);
      return new Server(recovery, epoch, receiver, all, released);
    }

    Server released(int upTo) {
      return new Server(recovery, epoch, receiver, senders, upTo);
    }

    Server promoted(Epoch epoch, int length) {
      return new Server(false, epoch, Optional.empty(), senders, length);
    }
  }

  /**
   * The kernel's firewall rules.
   *
   * @param until the end of the lease
   * @param opened whether access was ever opened; a broken fence then stays open
   */
  record Firewall(long until, boolean opened, boolean readers, Optional<MemberId> blocked) {
    static final Firewall CLOSED = new Firewall(0, false, false, Optional.empty());

    Firewall until(long then) {
      return new Firewall(then, opened || then > 0, readers, blocked);
    }

    Firewall forNewServer() {
      return new Firewall(until, false, readers, blocked);
    }

    Firewall readers(boolean admitted) {
      return new Firewall(until, opened, admitted, blocked);
    }

    Firewall blocked(Optional<MemberId> upstream) {
      return new Firewall(until, opened, readers, upstream);
    }
  }

  Host record(OnDisk next) {
    return new Host(next, node, folder, server, firewall);
  }

  Host node(Optional<Node> next) {
    return new Host(record, next, folder, server, firewall);
  }

  Host folder(Folder next) {
    return new Host(record, node, Optional.of(next), server, firewall);
  }

  Host server(Optional<Server> next) {
    return new Host(record, node, folder, next, firewall);
  }

  Host firewall(Firewall next) {
    return new Host(record, node, folder, server, next);
  }

  Node up() {
    return node.orElseThrow();
  }

  Folder data() {
    return folder.orElseThrow();
  }

  Server running() {
    return server.orElseThrow();
  }

  boolean isPrimary() {
    return server.isPresent() && !server.get().recovery();
  }
}
