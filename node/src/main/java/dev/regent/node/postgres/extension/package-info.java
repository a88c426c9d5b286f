/** The interfaces through which an add-on takes part in running a member's PostgreSQL. */
@NullMarked
package dev.regent.node.postgres.extension;

import org.jspecify.annotations.NullMarked;
