/**
 * The actors that generate load: the primary finder, the writers, the readers and their supervisor.
 */
@NullMarked
package dev.regent.writer.load;

import org.jspecify.annotations.NullMarked;
