/** Reads system catalogs, through a session or directly from their files. */
@NullMarked
package dev.regent.node.postgres.catalog;

import org.jspecify.annotations.NullMarked;
