/** The event loop, threads, deadlines, logging and the program runner, which all code shares. */
@NullMarked
package dev.regent.node.runtime;

import org.jspecify.annotations.NullMarked;
