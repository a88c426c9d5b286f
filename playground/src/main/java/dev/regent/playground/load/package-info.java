/** Runs the writer as a separate process and reads its verdict. */
@NullMarked
package dev.regent.playground.load;

import org.jspecify.annotations.NullMarked;
