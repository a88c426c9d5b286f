/** The commands that change a running cluster. */
@NullMarked
package dev.regent.node.cli.admin;

import org.jspecify.annotations.NullMarked;
