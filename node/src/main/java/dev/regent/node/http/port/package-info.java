/**
 * An HTTP and HTTPS port with limits on connections and timeouts. It is independent of the routes
 * that it serves.
 */
@NullMarked
package dev.regent.node.http.port;

import org.jspecify.annotations.NullMarked;
