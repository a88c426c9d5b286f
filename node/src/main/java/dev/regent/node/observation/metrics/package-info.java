/** A member's Prometheus metrics. */
@NullMarked
package dev.regent.node.observation.metrics;

import org.jspecify.annotations.NullMarked;
