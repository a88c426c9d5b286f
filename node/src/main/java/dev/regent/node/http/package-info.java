/** A member's HTTP API: status, history, health checks, metrics, the web UI, and commands. */
@NullMarked
package dev.regent.node.http;

import org.jspecify.annotations.NullMarked;
