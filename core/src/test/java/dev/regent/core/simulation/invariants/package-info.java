/** The conditions that must hold after every event, one class for each. */
@NullMarked
package dev.regent.core.simulation.invariants;

import org.jspecify.annotations.NullMarked;
