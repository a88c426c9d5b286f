/** Checks and performs a major upgrade of the local data directory, and prepares its rollback. */
@NullMarked
package dev.regent.node.addon.upgrade.server;

import org.jspecify.annotations.NullMarked;
