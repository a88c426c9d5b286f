/** Decides which confirmations of the standbys a commit waits for (S4). */
@NullMarked
package dev.regent.core.replication;

import org.jspecify.annotations.NullMarked;
