/** A member's HTTP API: status, history, health checks, metrics, the web UI, and commands. */
@NullMarked
package dev.regent.node.management;

import org.jspecify.annotations.NullMarked;
