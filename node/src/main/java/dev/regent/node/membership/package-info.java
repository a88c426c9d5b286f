/**
 * The gossip ring: which ring this node is in, and which members its failure detector has lost.
 * Gossip only raises suspicion (S3); this package makes no decisions about PostgreSQL.
 */
@NullMarked
package dev.regent.node.membership;

import org.jspecify.annotations.NullMarked;
