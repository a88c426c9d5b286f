/**
 * Takes over the cluster that Debian's tools manage (see {@code pg_lsclusters}), and returns it to
 * them.
 */
@NullMarked
package dev.regent.node.addon.setup.debian;

import org.jspecify.annotations.NullMarked;
