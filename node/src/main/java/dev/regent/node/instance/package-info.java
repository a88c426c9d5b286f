/**
 * Runs and observes the member's own PostgreSQL instance. The library {@code postgres} has the
 * files, programs and sessions that commands and add-ons need too.
 */
@NullMarked
package dev.regent.node.instance;

import org.jspecify.annotations.NullMarked;
