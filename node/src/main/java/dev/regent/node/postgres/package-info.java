/**
 * Runs the member's PostgreSQL server. Only this package and its subpackages use JDBC and
 * PostgreSQL's programs.
 */
@NullMarked
package dev.regent.node.postgres;

import org.jspecify.annotations.NullMarked;
