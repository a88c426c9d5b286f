/**
 * Determines what the data directory contains: a member's copy, a database to adopt, or something
 * else.
 */
@NullMarked
package dev.regent.node.instance.inspection;

import org.jspecify.annotations.NullMarked;
