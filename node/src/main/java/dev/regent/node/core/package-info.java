/** Decides which member is the primary: the failover logic, the votes and the lease. */
@NullMarked
package dev.regent.node.core;

import org.jspecify.annotations.NullMarked;
