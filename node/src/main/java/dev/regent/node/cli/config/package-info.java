/** The command {@code regent config} and its subcommands. */
@NullMarked
package dev.regent.node.cli.config;

import org.jspecify.annotations.NullMarked;
