/**
 * The failover decision as a pure function from a state and an event to the next state and effects.
 * It uses no clock, log, I/O or randomness, so the simulator can run the production code.
 */
@NullMarked
package dev.regent.core.decision;

import org.jspecify.annotations.NullMarked;
