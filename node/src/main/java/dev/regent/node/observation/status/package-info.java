/**
 * Combines the members' own reports into the cluster's status, and diagnoses its problems. The
 * package {@code report} produces each member's report.
 */
@NullMarked
package dev.regent.node.observation.status;

import org.jspecify.annotations.NullMarked;
