package dev.regent.node.addon.backup.find;

import dev.regent.protocol.values.Lsn;
import java.time.Instant;
import java.util.List;

/**
 * A committed change whose tables have no names yet, because later WAL may reveal them.
 *
 * @param relations the OIDs or file numbers of the first tables
 * @param more how many further tables the change has
 */
record Change(
    Event.Kind kind,
    Instant time,
    int transaction,
    int database,
    List<Integer> relations,
    int more,
    long rows,
    Lsn position) {}
