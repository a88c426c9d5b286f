/** The commands {@code regent backup} and {@code regent restore}. */
@NullMarked
package dev.regent.node.addon.backup.command;

import org.jspecify.annotations.NullMarked;
