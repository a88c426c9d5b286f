/**
 * Failure detection by gossip. The members that gossip with each other form a ring. This package
 * keeps the node in a ring and reports which members are unreachable. Such a report can only start
 * an election (S3); this package makes no decisions about PostgreSQL.
 */
@NullMarked
package dev.regent.node.network.gossip;

import org.jspecify.annotations.NullMarked;
