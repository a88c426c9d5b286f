/** Runs and watches the postmaster and its processes. */
@NullMarked
package dev.regent.node.instance.process;

import org.jspecify.annotations.NullMarked;
