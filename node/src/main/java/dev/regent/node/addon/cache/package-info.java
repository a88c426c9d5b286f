/**
 * Keeps the standbys' page caches warm, so that a new primary is fast at once. The primary
 * publishes which blocks it has in memory, and the standbys read those blocks. No decision depends
 * on this.
 */
@NullMarked
package dev.regent.node.addon.cache;

import org.jspecify.annotations.NullMarked;
