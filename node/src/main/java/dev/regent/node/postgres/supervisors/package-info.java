/** Finds other programs that supervise PostgreSQL on this machine, such as Patroni. */
@NullMarked
package dev.regent.node.postgres.supervisors;

import org.jspecify.annotations.NullMarked;
