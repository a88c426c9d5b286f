/**
 * Implements {@code regent setup}, which makes a machine a member of a cluster. It runs as root,
 * and no running member uses it.
 */
@NullMarked
package dev.regent.node.addon.setup;

import org.jspecify.annotations.NullMarked;
