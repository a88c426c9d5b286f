/** Moves the member's data directory, and watches its disk space and its confirmed WAL. */
@NullMarked
package dev.regent.node.instance.directory;

import org.jspecify.annotations.NullMarked;
