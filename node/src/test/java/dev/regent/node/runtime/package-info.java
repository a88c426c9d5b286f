/** Tests of the event loop, timers and logging. */
@NullMarked
package dev.regent.node.runtime;

import org.jspecify.annotations.NullMarked;
