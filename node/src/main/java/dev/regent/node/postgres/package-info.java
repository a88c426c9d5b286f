/**
 * A library for PostgreSQL's files, programs and sessions. It knows nothing about a running member,
 * so commands and add-ons use it too.
 */
@NullMarked
package dev.regent.node.postgres;

import org.jspecify.annotations.NullMarked;
