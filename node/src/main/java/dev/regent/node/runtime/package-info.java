/** The event loop, timers and logging that all actors of a node share. */
@NullMarked
package dev.regent.node.runtime;

import org.jspecify.annotations.NullMarked;
