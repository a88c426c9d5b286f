/** Sessions with PostgreSQL servers, and queries through them. */
@NullMarked
package dev.regent.node.postgres.sql;

import org.jspecify.annotations.NullMarked;
