/** The tags, progress reports and architecture rules that the tests of all modules share. */
@NullMarked
package dev.regent.testing;

import org.jspecify.annotations.NullMarked;
