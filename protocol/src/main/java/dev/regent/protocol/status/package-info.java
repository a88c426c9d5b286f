/**
 * The JSON documents that a member serves to operators and their programs. The messages between
 * members are in the package {@code messages}.
 */
@NullMarked
package dev.regent.protocol.status;

import org.jspecify.annotations.NullMarked;
