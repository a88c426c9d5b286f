/** Reads, copies, replays and archives WAL files, and finds their timelines and ends. */
@NullMarked
package dev.regent.node.instance.wal;

import org.jspecify.annotations.NullMarked;
