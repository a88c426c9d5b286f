/**
 * The shared arbiter's directory: each cluster's configuration, conflicts between clusters, and
 * moves to another host.
 */
@NullMarked
package dev.regent.node.addon.fleet.clusters;

import org.jspecify.annotations.NullMarked;
