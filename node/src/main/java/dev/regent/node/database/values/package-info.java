/** The values and exceptions that describe a PostgreSQL server. */
@NullMarked
package dev.regent.node.database.values;

import org.jspecify.annotations.NullMarked;
