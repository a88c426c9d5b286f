/**
 * Scenarios: faults that belong together, each chosen because a clause of the rules is needed
 * there.
 */
@NullMarked
package dev.regent.core.simulation.scenario;

import org.jspecify.annotations.NullMarked;
