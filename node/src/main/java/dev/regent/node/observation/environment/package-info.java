/** Measures the pauses, network delays and disk delays that put the primary's lease at risk. */
@NullMarked
package dev.regent.node.observation.environment;

import org.jspecify.annotations.NullMarked;
