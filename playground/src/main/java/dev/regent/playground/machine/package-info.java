/** Access to the local machine: user accounts, PostgreSQL binaries, programs and signals. */
@NullMarked
package dev.regent.playground.machine;

import org.jspecify.annotations.NullMarked;
