/** Checks that documentation, messages and comments use standard terms. */
@NullMarked
package dev.regent.node.wording;

import org.jspecify.annotations.NullMarked;
