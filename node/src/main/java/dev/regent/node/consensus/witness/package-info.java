/**
 * The witness, which votes on every member, including arbiters. It writes each change to disk
 * before it answers (S2).
 */
@NullMarked
package dev.regent.node.consensus.witness;

import org.jspecify.annotations.NullMarked;
