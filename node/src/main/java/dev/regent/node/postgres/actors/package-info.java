/**
 * Executes instructions on the local PostgreSQL and probes it. Reports the results and decides
 * nothing.
 */
@NullMarked
package dev.regent.node.postgres.actors;

import org.jspecify.annotations.NullMarked;
