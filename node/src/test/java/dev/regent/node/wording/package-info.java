/** Checks that documentation, messages, comments and test names use standard terms. */
@NullMarked
package dev.regent.node.wording;

import org.jspecify.annotations.NullMarked;
