/** Finds and runs PostgreSQL's programs, and signals its processes. */
@NullMarked
package dev.regent.node.postgres.programs;

import org.jspecify.annotations.NullMarked;
