/**
 * Restores a backup into a separate directory and replays WAL to a given time. Nothing in this
 * package changes the cluster. The only write to the repository stores the result of a restore
 * test.
 */
@NullMarked
package dev.regent.node.addon.backup.restore;

import org.jspecify.annotations.NullMarked;
