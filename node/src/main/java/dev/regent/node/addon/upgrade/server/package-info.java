/** Checks, performs and completes a major upgrade of the local data directory. */
@NullMarked
package dev.regent.node.addon.upgrade.server;

import org.jspecify.annotations.NullMarked;
