/**
 * Runs PgBouncer: generates its configuration, points it at the primary, and pauses it during a
 * switchover.
 */
@NullMarked
package dev.regent.node.addon.pooler.pgbouncer;

import org.jspecify.annotations.NullMarked;
