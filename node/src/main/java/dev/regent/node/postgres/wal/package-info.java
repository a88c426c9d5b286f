/** The formats of WAL segments, WAL records, timeline histories and archive status files. */
@NullMarked
package dev.regent.node.postgres.wal;

import org.jspecify.annotations.NullMarked;
