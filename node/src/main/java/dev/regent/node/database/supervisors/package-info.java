/** Finds other programs that supervise PostgreSQL on this machine, such as Patroni. */
@NullMarked
package dev.regent.node.database.supervisors;

import org.jspecify.annotations.NullMarked;
