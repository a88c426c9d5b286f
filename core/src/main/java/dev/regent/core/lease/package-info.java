/** Counts the acknowledgements of the primary's heartbeats, which renew its lease (S10). */
@NullMarked
package dev.regent.core.lease;

import org.jspecify.annotations.NullMarked;
