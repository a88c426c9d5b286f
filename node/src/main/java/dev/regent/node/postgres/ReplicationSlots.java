package dev.regent.node.postgres;

import dev.regent.node.database.sql.Sessions;
import dev.regent.node.database.values.Upstream;
import dev.regent.node.postgres.replication.SlotCopies;
import dev.regent.node.postgres.replication.SlotCreationPause;
import dev.regent.node.postgres.replication.SlotRecord;
import dev.regent.node.postgres.replication.Slots;
import java.util.List;

/**
 * The replication slots of a server.
 *
 * @param physical the slots of the other members
 * @param copies the standbys' copies of the logical slots
 */
record ReplicationSlots(
    Slots physical, SlotCopies copies, SlotCreationPause creationPause, SlotRecord record) {

  static ReplicationSlots of(Installation files, Connections sql, List<Upstream> peers) {
    Sessions sessions = sql.sessions();
    return new ReplicationSlots(
        new Slots(files.me(), peers.stream().map(Upstream::member).toList(), sessions),
        new SlotCopies(sessions),
        new SlotCreationPause(sessions, sql.ownTransactions()),
        new SlotRecord(files.data(), sessions, sql.maintenance(), sql.ownTransactions()));
  }
}
