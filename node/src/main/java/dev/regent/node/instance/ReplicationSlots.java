package dev.regent.node.instance;

import dev.regent.node.instance.replication.SlotCopies;
import dev.regent.node.instance.replication.SlotCreationPause;
import dev.regent.node.instance.replication.SlotRecord;
import dev.regent.node.instance.replication.Slots;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.Upstream;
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
