/**
 * Reads system catalogs, through a session or directly from their files, to find locales,
 * extensions, and data that a failover may lose.
 */
@NullMarked
package dev.regent.node.postgres.catalog;

import org.jspecify.annotations.NullMarked;
