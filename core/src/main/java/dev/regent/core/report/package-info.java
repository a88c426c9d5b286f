/**
 * Derives a member's own status and history entries from its decisions. No decision depends on this
 * package.
 */
@NullMarked
package dev.regent.core.report;

import org.jspecify.annotations.NullMarked;
