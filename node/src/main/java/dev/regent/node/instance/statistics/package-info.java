/** Refreshes the statistics of changed tables after a promotion. */
@NullMarked
package dev.regent.node.instance.statistics;

import org.jspecify.annotations.NullMarked;
