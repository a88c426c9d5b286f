/** Reads a Patroni cluster, takes over its servers, and hands them back. */
@NullMarked
package dev.regent.node.addon.setup.patroni;

import org.jspecify.annotations.NullMarked;
