/**
 * The command {@code regent arbiter}, and the option {@code --all} of {@code regent status} and
 * {@code regent doctor}.
 */
@NullMarked
package dev.regent.node.addon.fleet.cli;

import org.jspecify.annotations.NullMarked;
