/**
 * Executes instructions on the local PostgreSQL and probes it. Reports the results and decides
 * nothing.
 */
@NullMarked
package dev.regent.node.instance.actors;

import org.jspecify.annotations.NullMarked;
