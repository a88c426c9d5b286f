/** A member's Prometheus metrics. */
@NullMarked
package dev.regent.node.metrics;

import org.jspecify.annotations.NullMarked;
