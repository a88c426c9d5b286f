/** Tests that inject faults into a real cluster of processes. They need no containers. */
@NullMarked
package dev.regent.playground;

import org.jspecify.annotations.NullMarked;
