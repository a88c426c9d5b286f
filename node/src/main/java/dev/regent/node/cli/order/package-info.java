/** The commands that change a running cluster. */
@NullMarked
package dev.regent.node.cli.order;

import org.jspecify.annotations.NullMarked;
