/** Writes the witness records of many clusters to disk together (group commit). */
@NullMarked
package dev.regent.node.addon.fleet.journal;

import org.jspecify.annotations.NullMarked;
