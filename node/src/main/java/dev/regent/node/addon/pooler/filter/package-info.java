/**
 * The statement filter: a process between PgBouncer and PostgreSQL that turns statements which need
 * a whole session into errors. It uses only the JDK, because it outlives package upgrades.
 */
@NullMarked
package dev.regent.node.addon.pooler.filter;

import org.jspecify.annotations.NullMarked;
