/** Assembles a node from its parts, starts them in order, and stops them. */
@NullMarked
package dev.regent.node.wiring;

import org.jspecify.annotations.NullMarked;
