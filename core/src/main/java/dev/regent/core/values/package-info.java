/**
 * Values that describe the local PostgreSQL server. The probes produce them, and the failover
 * policy consumes them.
 */
@NullMarked
package dev.regent.core.values;

import org.jspecify.annotations.NullMarked;
