/**
 * Manages the data directory, and the workspace next to it in which new data directories are
 * created.
 */
@NullMarked
package dev.regent.node.postgres.directory;

import org.jspecify.annotations.NullMarked;
