/**
 * The files that describe a cluster: its configuration, its passwords and the bundle of each
 * member.
 */
@NullMarked
package dev.regent.node.addon.setup.bundle;

import org.jspecify.annotations.NullMarked;
