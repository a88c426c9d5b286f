/**
 * Determines what the data directory contains: a member's copy, a database to adopt, or something
 * else.
 */
@NullMarked
package dev.regent.node.postgres.inspection;

import org.jspecify.annotations.NullMarked;
