package dev.regent.core.decision;

import dev.regent.core.decision.state.ClusterStateUpdate;
import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Facts;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.RejoinAttempts;
import dev.regent.core.decision.state.ServerFault;
import dev.regent.core.decision.state.State;
import dev.regent.core.decision.state.SyncReplication;
import dev.regent.core.decision.state.VoteRound;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Describes a member's state in text that does not depend on the iteration order of sets.
 *
 * @param kind the phase
 * @param details the values by name; a value is empty if there is nothing to report
 */
record Description(String kind, Map<String, String> details) {
  private static final Pattern PRESENT =
      Pattern.compile("Optional\\[([^\\[\\]]*(?:\\[[^\\[\\]]*][^\\[\\]]*)*)]");

  /** Describes the phase, and the facts that no other line of the table shows. */
  static Description of(State state, Moment now) {
    Facts facts = state.facts();
    Map<String, String> details = new LinkedHashMap<>(phase(state.phase(), now));
    details.put("to stop", mark(facts.stopping()));
    details.put("unhealthy", mark(facts.health().since().isPresent()));
    details.put("read-only clients let in", mark(facts.data().readers()));
    ServerFault.Step repair = facts.health().fault().step();
    details.put("repair", repair == ServerFault.Step.OBSERVING ? "" : repair.name());
    details.put("rejoin", rejoinAttempts(facts.data().rejoinAttempts(), now));
    details.values().removeIf(String::isEmpty);
    return new Description(state.phase().getClass().getSimpleName(), details);
  }

  /** Describes what has changed; empty if nothing has. */
  Optional<String> since(Description before) {
    if (!kind.equals(before.kind)) {
      Map<String, String> fresh = new LinkedHashMap<>(details);
      fresh.entrySet().removeAll(before.details.entrySet());
      return Optional.of(new Description(kind, fresh).toString());
    }
    List<String> changes = new ArrayList<>();
    details.forEach(
        (name, value) -> {
          if (!value.equals(before.details.get(name))) {
            changes.add(named(name, value));
          }
        });
    before.details.keySet().stream()
        .filter(name -> !details.containsKey(name))
        .forEach(name -> changes.add("no longer " + name));
    return changes.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", changes));
  }

  @Override
  public String toString() {
    return details.isEmpty()
        ? kind
        : details.entrySet().stream()
            .map(each -> named(each.getKey(), each.getValue()))
            .collect(Collectors.joining(", ", kind + ": ", ""));
  }

  private static String named(String name, String value) {
    return value.equals("yes") ? name : name + " " + value;
  }

  private static String mark(boolean holds) {
    return holds ? "yes" : "";
  }

  private static String rejoinAttempts(RejoinAttempts it, Moment now) {
    return it.equals(RejoinAttempts.NONE)
        ? ""
        : "(%s%d clones, %d failed starts%s%s)"
            .formatted(
                it.rewinds() > 0 ? "rewind tried, " : "",
                it.clones(),
                it.failedStarts(),
                it.retryAt().map(then -> ", next in " + span(then.since(now))).orElse(""),
                it.discardedBytes() > 0 ? ", gave up " + it.discardedBytes() + " bytes" : "");
  }

  private static Map<String, String> phase(Phase phase, Moment now) {
    return switch (phase) {
      case Phase.Starting p -> inTurn("answered by", names(p.known().keySet()));
      case Phase.Arbiter p -> inTurn();
      case Phase.Standby p -> standby(p, now);
      case Phase.Rejoining p -> inTurn("step", p.step());
      case Phase.Candidate p -> voteRound(p.voteRound());
      case Phase.Elected p ->
          inTurn(
              "epoch", p.epoch(),
              "own WAL ends at", p.own().map(it -> it.position().toString()).orElse("?"),
              "told", names(p.detachedStandbys().keySet()));
      case Phase.Detaching p ->
          inTurn(
              "epoch", p.epoch(),
              "reply to", p.replyId(),
              "own WAL ends at", p.position().map(Object::toString).orElse("?"),
              "asked to become a candidate", mark(p.requested()));
      case Phase.Promoting p ->
          inTurn(
              "step", p.step(),
              "recording", p.update().clusterState(),
              "at", at(p.update()),
              "re-election", p.renewal().map(it -> voteRound(it).toString()).orElse(""));
      case Phase.Primary p -> primary(p, now);
      case Phase.HandingOver p -> {
        Map<String, String> details =
            inTurn(
                "step", p.step(),
                "expecting", p.server(),
                "to", p.target().map(Object::toString).orElse("nobody"),
                "told", names(p.notified()),
                "asks poolers to pause", mark(p.asksPoolersToPause()));
        if (p.step() == Phase.HandoverStep.CHECKPOINTING) {
          details.putAll(primary(p.before(), now));
        }
        yield details;
      }
      case Phase.Upgrading p ->
          inTurn(
              "step", p.step(),
              "recording", p.update().clusterState(),
              "at", at(p.update()),
              "re-election", p.votes().map(it -> voteRound(it).toString()).orElse(""));
      case Phase.Demoting p ->
          inTurn(
              "reason", p.reason(),
              "of", p.clusterState(),
              "alone", mark(p.alone()),
              "ended", mark(p.ended()));
      case Phase.Stopping p -> inTurn();
    };
  }

  private static Map<String, String> standby(Phase.Standby p, Moment now) {
    Moment candidateAt =
        Moment.later(p.candidateAt(), p.backOff().map(Phase.BackOff::until).orElse(now));
    return inTurn(
        "server", p.server(),
        "upstream", p.upstream().map(Object::toString).orElse(""),
        "connecting",
            switch (p.upstreamChange()) {
              case DONE -> "";
              case UNDER_WAY -> "yes";
              case FAILED -> "failed";
            },
        "candidate in", candidateAt.isAfter(now) ? span(candidateAt.since(now)) : "",
        "leaving the in-sync set", mark(p.leaving().isPresent()),
        "asked to become a candidate", mark(p.isCandidacyRequested(now)));
  }

  private static Map<String, String> voteRound(VoteRound voteRound) {
    return inTurn(
        "epoch", voteRound.epoch(),
        "stage", voteRound.stage(),
        "granted by", names(voteRound.granted().keySet()),
        "refused by", names(voteRound.refusals().keySet()));
  }

  private static String at(ClusterStateUpdate update) {
    return names(update.recordedBy());
  }

  private static Map<String, String> primary(Phase.Primary p, Moment now) {
    SyncReplication replication = p.replication();
    return inTurn(
        "in force", p.committed(),
        "recording", p.update().map(it -> it.clusterState() + " at " + at(it)).orElse(""),
        "re-election", p.renewal().map(it -> voteRound(it).toString()).orElse(""),
        "commits wait for", replication.syncStandbys(),
        "setting", replication.pending().map(Object::toString).orElse(""),
        "again in", replication.again().map(then -> span(then.since(now))).orElse(""),
        "may show its data", mark(p.access().permitted()),
        "client access for", span(p.access().admittedUntil().since(now)));
  }

  /** Builds a map from alternating names and values. */
  private static Map<String, String> inTurn(Object... pairs) {
    Map<String, String> details = new LinkedHashMap<>();
    for (int i = 0; i < pairs.length; i += 2) {
      details.put(pairs[i].toString(), pairs[i + 1].toString());
    }
    return details;
  }

  static String effect(Effect effect, Moment now) {
    String text =
        switch (effect) {
          case Effect.Ask ask -> "Ask%s %s".formatted(names(ask.to()), ask.request());
          case Effect.OpenClientAccess open ->
              "OpenClientAccess[for %s]".formatted(span(open.until().since(now)));
          case Effect.Log log ->
              "%s \"%s\"".formatted(log.warning() ? "Warn" : "Log", sorted(log.sentence()));
          case Effect.ToActuator instruction -> instruction.toString();
        };
    String before;
    do {
      before = text;
      text = PRESENT.matcher(text).replaceAll("$1").replace("Optional.empty", "none");
    } while (!text.equals(before));
    return text;
  }

  private static String names(Iterable<?> names) {
    List<String> sorted = new ArrayList<>();
    names.forEach(name -> sorted.add(name.toString()));
    return sorted.stream().sorted().collect(Collectors.joining(", ", "[", "]"));
  }

  /** Sorts the elements of a set that appears in a message. */
  private static String sorted(String sentence) {
    int from = sentence.indexOf('[');
    int to = sentence.indexOf(']');
    return from < 0 || to < from
        ? sentence
        : sentence.substring(0, from)
            + names(Arrays.asList(sentence.substring(from + 1, to).split(", ")))
            + sentence.substring(to + 1);
  }

  private static String span(Duration duration) {
    return duration.toMillis() + " ms";
  }
}
