/** The values and exceptions that describe a PostgreSQL server. */
@NullMarked
package dev.regent.node.postgres.values;

import org.jspecify.annotations.NullMarked;
