/**
 * Backups, restore tests and point-in-time recovery with pgBackRest. No failover decision depends
 * on them.
 */
@NullMarked
package dev.regent.node.addon.backup;

import org.jspecify.annotations.NullMarked;
