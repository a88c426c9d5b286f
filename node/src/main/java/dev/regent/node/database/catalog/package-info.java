/** Reads system catalogs, through a session or directly from their files. */
@NullMarked
package dev.regent.node.database.catalog;

import org.jspecify.annotations.NullMarked;
