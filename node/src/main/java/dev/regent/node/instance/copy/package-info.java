/**
 * Creates a standby's data directory from another member, with a base backup or with {@code
 * pg_rewind}.
 */
@NullMarked
package dev.regent.node.instance.copy;

import org.jspecify.annotations.NullMarked;
