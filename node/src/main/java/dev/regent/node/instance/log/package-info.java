/** Reads and filters PostgreSQL's log. */
@NullMarked
package dev.regent.node.instance.log;

import org.jspecify.annotations.NullMarked;
