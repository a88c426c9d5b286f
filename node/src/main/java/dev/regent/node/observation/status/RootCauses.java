package dev.regent.node.observation.status;

import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.FindingBuilder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Orders the problems for an operator: each root cause, followed by its consequences. A root cause
 * is as severe as its worst consequence, and the most severe one comes first.
 */
public final class RootCauses {
  private final List<Finding> all;
  private final Causality causality;

  private RootCauses(List<Finding> all, Causality causality) {
    this.all = all;
    this.causality = causality;
  }

  /** Orders these problems of the cluster that has this status, and marks the consequences. */
  public static List<Finding> first(List<Finding> findings, ClusterStatus status) {
    List<Finding> distinct =
        findings.stream().map(it -> marked(it, it.tone(), Optional.empty())).distinct().toList();
    return new RootCauses(distinct, new Causality(status)).ordered();
  }

  private List<Finding> ordered() {
    List<Finding> roots =
        all.stream()
            .filter(finding -> all.stream().noneMatch(cause -> causality.explains(cause, finding)))
            .sorted(
                Comparator.comparing(this::severity)
                    .thenComparing(Causality::endangersFailover)
                    .thenComparing(root -> consequences(root).findAny().isPresent())
                    .reversed())
            .toList();
    List<Finding> ordered = new ArrayList<>();
    for (Finding root : roots) {
      ordered.add(marked(root, severity(root), Optional.empty()));
      consequences(root)
          .filter(effect -> listedUnder(effect, roots).equals(root))
          .forEach(effect -> ordered.add(marked(effect, effect.tone(), Optional.of(root))));
    }
    return List.copyOf(ordered);
  }

  /** A consequence of several causes of one kind, such as two stopped members, follows them all. */
  private Finding listedUnder(Finding effect, List<Finding> roots) {
    List<Finding> causes =
        roots.stream().filter(root -> consequences(root).anyMatch(effect::equals)).toList();
    return causes.stream().filter(it -> it.code() == causes.getFirst().code()).toList().getLast();
  }

  private Tone severity(Finding root) {
    return consequences(root)
        .map(Finding::tone)
        .reduce(root.tone(), (a, b) -> a.compareTo(b) >= 0 ? a : b);
  }

  /** Returns the direct consequences, and then theirs. */
  private Stream<Finding> consequences(Finding cause) {
    List<Finding> direct = all.stream().filter(it -> causality.explains(cause, it)).toList();
    return Stream.concat(direct.stream(), direct.stream().flatMap(this::consequences)).distinct();
  }

  private static Finding marked(Finding finding, Tone tone, Optional<Finding> root) {
    return FindingBuilder.from(finding).tone(tone).causedBy(root.map(Finding::code)).build();
  }
}
