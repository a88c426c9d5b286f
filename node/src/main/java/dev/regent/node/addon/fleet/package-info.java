/**
 * The shared arbiter, one process that is the arbiter of many clusters: their configuration,
 * conflicts between them, their status, and moves to another host.
 */
@NullMarked
package dev.regent.node.addon.fleet;

import org.jspecify.annotations.NullMarked;
