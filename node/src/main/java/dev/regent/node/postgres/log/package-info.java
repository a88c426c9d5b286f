/** Reads and filters PostgreSQL's log. */
@NullMarked
package dev.regent.node.postgres.log;

import org.jspecify.annotations.NullMarked;
