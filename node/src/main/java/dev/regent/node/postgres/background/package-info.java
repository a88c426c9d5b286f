/** Runs the statements that can execute a client's code, outside the node's process. */
@NullMarked
package dev.regent.node.postgres.background;

import org.jspecify.annotations.NullMarked;
