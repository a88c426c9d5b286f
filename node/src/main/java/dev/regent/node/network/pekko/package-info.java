/**
 * The only package that uses Pekko's internal API. docs/architecture/pekko-internals.md lists each
 * use, its reason and its test.
 */
@NullMarked
package dev.regent.node.network.pekko;

import org.jspecify.annotations.NullMarked;
