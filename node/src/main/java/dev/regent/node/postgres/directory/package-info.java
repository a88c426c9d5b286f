/**
 * The layout of a data directory and of the workspace next to it, and the files that identify a
 * copy.
 */
@NullMarked
package dev.regent.node.postgres.directory;

import org.jspecify.annotations.NullMarked;
