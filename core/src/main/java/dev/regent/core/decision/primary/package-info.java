/**
 * The rules by which a primary admits clients and chooses its in-sync standbys, its voters and its
 * successor.
 */
@NullMarked
package dev.regent.core.decision.primary;

import org.jspecify.annotations.NullMarked;
