package dev.regent.node.consensus.witness;

import java.util.UUID;

/**
 * A reference from the file of a witness record to an entry in a shared arbiter's journal. A shared
 * arbiter writes changes to the journal first, so that entry may hold a newer record than the file.
 *
 * @param journal the name of the journal file
 * @param entry the key of the entry. Every write of the record's file uses a new key, so an old
 *     entry never overrides a newer file
 */
public record Bookmark(UUID journal, UUID entry) {}
