/**
 * Health checks for load balancers and monitoring, compatible with Patroni's. The result depends
 * only on the member's own status.
 */
@NullMarked
package dev.regent.node.http.health;

import org.jspecify.annotations.NullMarked;
