package dev.regent.docker.history;

import dev.regent.docker.history.Anomaly.Kind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The graph of which transaction must precede which in a serial order. */
final class Dependencies {
  /** The reasons for an edge. A cycle is named after the last of these that it needs. */
  enum Reason {
    WW(Kind.WRITE_CYCLE),
    WR(Kind.READ_CYCLE),
    RW(Kind.ANTI_DEPENDENCY_CYCLE),
    REAL_TIME(Kind.REAL_TIME_CYCLE);

    private final Kind cycle;

    Reason(Kind cycle) {
      this.cycle = cycle;
    }
  }

  private record Edge(int from, Reason reason, int to) {}

  private final List<Edge> edges = new ArrayList<>();

  void add(Transaction earlier, Reason reason, Transaction later) {
    if (earlier.id() != later.id()) {
      edges.add(new Edge(earlier.id(), reason, later.id()));
    }
  }

  /** Returns one cycle of the most severe kind that exists. */
  Optional<Anomaly> findCycle() {
    for (Reason last : Reason.values()) {
      List<Edge> rest =
          withoutSources(edges.stream().filter(edge -> edge.reason.compareTo(last) <= 0).toList());
      if (!rest.isEmpty()) {
        return Optional.of(new Anomaly(last.cycle, shortestCycle(rest, nodeOnCycle(rest))));
      }
    }
    return Optional.empty();
  }

  /** Removes nodes without predecessors until none is left. Edges remain only if a cycle exists. */
  private static List<Edge> withoutSources(List<Edge> edges) {
    Map<Integer, List<Edge>> leaving = leaving(edges);
    Map<Integer, Integer> predecessors = new HashMap<>();
    edges.forEach(edge -> predecessors.merge(edge.to, 1, Integer::sum));
    Deque<Integer> sources = new ArrayDeque<>();
    leaving.keySet().stream().filter(id -> !predecessors.containsKey(id)).forEach(sources::add);
    while (!sources.isEmpty()) {
      for (Edge edge : leaving.getOrDefault(sources.remove(), List.of())) {
        if (predecessors.merge(edge.to, -1, Integer::sum) == 0) {
          sources.add(edge.to);
        }
      }
    }
    return edges.stream().filter(edge -> predecessors.getOrDefault(edge.from, 0) > 0).toList();
  }

  /** Every node has a predecessor here, so a walk backwards must return to a node. */
  private static int nodeOnCycle(List<Edge> edges) {
    Map<Integer, Integer> predecessor = new HashMap<>();
    edges.forEach(edge -> predecessor.putIfAbsent(edge.to, edge.from));
    Set<Integer> visited = new HashSet<>();
    int node = edges.getFirst().from;
    while (visited.add(node)) {
      node = Objects.requireNonNull(predecessor.get(node));
    }
    return node;
  }

  private static String shortestCycle(List<Edge> edges, int start) {
    Map<Integer, List<Edge>> leaving = leaving(edges);
    Map<Integer, Edge> reachedBy = new HashMap<>();
    Deque<Integer> queue = new ArrayDeque<>(List.of(start));
    while (!reachedBy.containsKey(start)) {
      for (Edge edge : leaving.getOrDefault(queue.remove(), List.of())) {
        if (reachedBy.putIfAbsent(edge.to, edge) == null) {
          queue.add(edge.to);
        }
      }
    }
    StringBuilder text = new StringBuilder("T" + start);
    int node = start;
    do {
      Edge edge = Objects.requireNonNull(reachedBy.get(node));
      text.insert(0, "T%d -%s-> ".formatted(edge.from, edge.reason));
      node = edge.from;
    } while (node != start);
    return text.toString();
  }

  private static Map<Integer, List<Edge>> leaving(List<Edge> edges) {
    return edges.stream().collect(Collectors.groupingBy(Edge::from));
  }
}
