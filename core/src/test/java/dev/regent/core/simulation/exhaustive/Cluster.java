package dev.regent.core.simulation.exhaustive;

import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One state of the small model: everything that the next step depends on, and the observations so
 * far.
 */
record Cluster(List<Host> hosts, World world) {
  Cluster {
    hosts = List.copyOf(hosts);
  }

  /** A stale request, whose sender has sent a newer one or has died. */
  record Message(int from, int to, Request request) {}

  /**
   * The state that belongs to no machine.
   *
   * @param time the time, in steps of slightly more than a lease
   * @param cut the link that is cut
   */
  record World(
      int time, Optional<Link> cut, List<Message> late, Ledger ledger, Allowance allowance) {

    World time(int next) {
      return new World(next, cut, late, ledger, allowance);
    }

    World cut(Optional<Link> next) {
      return new World(time, next, late, ledger, allowance);
    }

    World late(List<Message> next) {
      List<Message> sorted = new ArrayList<>(next.stream().distinct().toList());
      sorted.sort(Comparator.comparing(Message::toString));
      return new World(time, cut, List.copyOf(sorted), ledger, allowance);
    }

    World ledger(Ledger next) {
      return new World(time, cut, late, next, allowance);
    }

    World allowance(Allowance next) {
      return new World(time, cut, late, ledger, next);
    }
  }

  /** A link between two members, with the lower index first. */
  record Link(int low, int high) {
    static Link of(int one, int other) {
      return new Link(Math.min(one, other), Math.max(one, other));
    }
  }

  /**
   * The observations of clients and invariants.
   *
   * @param writes how many writes were started
   * @param acknowledged the writes that were acknowledged to a client
   * @param shown the writes that a client may have read
   * @param under the highest epoch in which a write was acknowledged
   * @param promoted the member that was promoted in each epoch
   */
  record Ledger(
      int writes,
      int copies,
      String acknowledged,
      String shown,
      Epoch under,
      SortedMap<Epoch, MemberId> promoted) {
    static final Ledger EMPTY = new Ledger(0, 0, "", "", Epoch.NONE, new TreeMap<>());

    Ledger wrote() {
      return new Ledger(writes + 1, copies, acknowledged, shown, under, promoted);
    }

    Ledger copied() {
      return new Ledger(writes, copies + 1, acknowledged, shown, under, promoted);
    }

    Ledger acknowledged(String more, Epoch by) {
      return new Ledger(writes, copies, acknowledged + more, shown, Epoch.max(under, by), promoted);
    }

    Ledger shown(String all) {
      return new Ledger(writes, copies, acknowledged, all, under, promoted);
    }

    Ledger promoted(Epoch epoch, MemberId member) {
      SortedMap<Epoch, MemberId> all = new TreeMap<>(promoted);
      all.put(epoch, member);
      return new Ledger(writes, copies, acknowledged, shown, under, all);
    }
  }
}
