/** Starts, promotes, reconfigures and stops the server, and controls client access. */
@NullMarked
package dev.regent.node.instance.server;

import org.jspecify.annotations.NullMarked;
