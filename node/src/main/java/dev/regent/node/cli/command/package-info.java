/**
 * Code that the commands share: configuration, terminal output, exit statuses, and connections to
 * members.
 */
@NullMarked
package dev.regent.node.cli.command;

import org.jspecify.annotations.NullMarked;
