/**
 * Streaming replication: the server's upstream, its replication slots, and its synchronous
 * standbys.
 */
@NullMarked
package dev.regent.node.instance.replication;

import org.jspecify.annotations.NullMarked;
