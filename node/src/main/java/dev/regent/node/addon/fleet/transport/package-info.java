/**
 * The network transport of a shared arbiter, which runs the actor systems of many clusters in one
 * process. It is wire-compatible with Pekko's Artery transport, which the other members use.
 */
@NullMarked
package dev.regent.node.addon.fleet.transport;

import org.jspecify.annotations.NullMarked;
