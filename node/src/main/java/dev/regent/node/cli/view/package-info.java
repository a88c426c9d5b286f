/** The read-only commands. */
@NullMarked
package dev.regent.node.cli.view;

import org.jspecify.annotations.NullMarked;
