/** The program's entry point. */
@NullMarked
package dev.regent.node;

import org.jspecify.annotations.NullMarked;
