package dev.regent.node.witness;

import java.util.UUID;

/**
 * Says in a record's file that a {@link Journal} may have a newer record.
 *
 * @param journal the name of the journal's file
 * @param entry the key of the newer record there. Each write of the file has a new one, so an entry
 *     never applies to a later file
 */
record Bookmark(UUID journal, UUID entry) {}
