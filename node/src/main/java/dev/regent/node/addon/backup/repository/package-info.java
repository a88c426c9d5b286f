/**
 * Runs pgBackRest and reads its repository. {@link dev.regent.node.addon.backup.repository.Catalog}
 * determines which times can be restored, and how.
 */
@NullMarked
package dev.regent.node.addon.backup.repository;

import org.jspecify.annotations.NullMarked;
