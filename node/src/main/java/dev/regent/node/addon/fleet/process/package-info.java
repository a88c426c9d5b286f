/**
 * The running shared arbiter: it supervises a member for each cluster, shares threads and sockets
 * among them, and reports their status.
 */
@NullMarked
package dev.regent.node.addon.fleet.process;

import org.jspecify.annotations.NullMarked;
