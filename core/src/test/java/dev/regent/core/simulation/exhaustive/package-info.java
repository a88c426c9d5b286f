/**
 * Explores every interleaving of a small model, breadth first, with the real failover logic and
 * voter in three members. It has its own model of PostgreSQL, because the simulator's model, with
 * its clock and delays, has too many states.
 */
@NullMarked
package dev.regent.core.simulation.exhaustive;

import org.jspecify.annotations.NullMarked;
