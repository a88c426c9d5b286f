/**
 * Writes files so that they survive a power failure, such as the witness record (S2) and the marker
 * that precedes a promotion (S8).
 */
@NullMarked
package dev.regent.node.disk;

import org.jspecify.annotations.NullMarked;
