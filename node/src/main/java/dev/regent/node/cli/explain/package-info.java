/** {@code regent explain}: the manual's troubleshooting sections, on the command line. */
@NullMarked
package dev.regent.node.cli.explain;

import org.jspecify.annotations.NullMarked;
