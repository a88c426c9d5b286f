/**
 * Searches the archived WAL for mistakes and recovery targets. {@link
 * dev.regent.node.addon.backup.find.WalSearch} is the entry point.
 */
@NullMarked
package dev.regent.node.addon.backup.find;

import org.jspecify.annotations.NullMarked;
