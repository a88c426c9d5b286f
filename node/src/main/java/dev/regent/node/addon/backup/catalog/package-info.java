/**
 * Interprets the contents of a repository without running a program. {@link
 * dev.regent.node.addon.backup.catalog.Catalog} determines which times can be restored, and how.
 */
@NullMarked
package dev.regent.node.addon.backup.catalog;

import org.jspecify.annotations.NullMarked;
