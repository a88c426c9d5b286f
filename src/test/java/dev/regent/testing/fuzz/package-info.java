/** A seeded mutation fuzzer for Regent's own parsers. */
@NullMarked
package dev.regent.testing.fuzz;

import org.jspecify.annotations.NullMarked;
