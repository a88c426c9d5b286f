/** Distinguishes a server that is gone or stopped from one that is slow. */
@NullMarked
package dev.regent.node.instance.health;

import org.jspecify.annotations.NullMarked;
