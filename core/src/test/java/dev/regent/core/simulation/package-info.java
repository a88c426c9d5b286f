/** The simulator: runs the production decision under faults that are drawn from a seed. */
@NullMarked
package dev.regent.core.simulation;

import org.jspecify.annotations.NullMarked;
