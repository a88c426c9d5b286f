/** Restores the whole cluster to an earlier time, and undoes or finishes such a restore. */
@NullMarked
package dev.regent.node.addon.backup.rollback;

import org.jspecify.annotations.NullMarked;
