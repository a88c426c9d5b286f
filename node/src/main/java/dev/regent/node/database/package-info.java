/**
 * Executes instructions on the local PostgreSQL and probes it. Reports the results and decides
 * nothing.
 */
@NullMarked
package dev.regent.node.database;

import org.jspecify.annotations.NullMarked;
