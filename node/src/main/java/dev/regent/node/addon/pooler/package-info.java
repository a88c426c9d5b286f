/**
 * Gives applications a single address that follows the primary: a TCP proxy for whole sessions, or
 * PgBouncer, which is paused during a switchover. Neither needs a member on its machine.
 */
@NullMarked
package dev.regent.node.addon.pooler;

import org.jspecify.annotations.NullMarked;
