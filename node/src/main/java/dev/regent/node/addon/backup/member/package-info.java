/**
 * The backup work of a running member: the stanza, the schedule, the pgBackRest server, and the
 * status and metrics.
 */
@NullMarked
package dev.regent.node.addon.backup.member;

import org.jspecify.annotations.NullMarked;
