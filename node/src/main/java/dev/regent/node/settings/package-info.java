/** Reads and validates the configuration as a whole, and reports all errors on one line. */
@NullMarked
package dev.regent.node.settings;

import org.jspecify.annotations.NullMarked;
