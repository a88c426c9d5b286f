/**
 * The shared arbiter: one process that is the arbiter of many clusters. It runs an ordinary member
 * for each cluster.
 */
@NullMarked
package dev.regent.node.addon.fleet;

import org.jspecify.annotations.NullMarked;
