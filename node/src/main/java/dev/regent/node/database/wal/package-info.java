/** The formats of WAL segments, WAL records, timeline histories and archive status files. */
@NullMarked
package dev.regent.node.database.wal;

import org.jspecify.annotations.NullMarked;
