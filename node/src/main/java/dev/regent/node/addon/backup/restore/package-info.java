/**
 * Restores a backup into a side directory and replays WAL to a given time. Nothing in this package
 * changes the repository or the cluster.
 */
@NullMarked
package dev.regent.node.addon.backup.restore;

import org.jspecify.annotations.NullMarked;
