package dev.regent.node.observation.doctor.comparison;

import dev.regent.protocol.status.Finding;
import java.util.List;

/** A check that compares the reports of all members. */
@FunctionalInterface
public interface Comparison {

  List<Finding> findings(List<TimedReport> answers);
}
