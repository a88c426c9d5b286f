package dev.regent.node.core.witness;

import java.util.UUID;

/**
 * A reference from a witness record's file to the entry in a shared arbiter's journal that may hold
 * a newer record.
 *
 * @param journal the name of the journal file
 * @param entry the key of the entry. Every write of the record's file uses a new key, so an old
 *     entry never overrides a newer file
 */
public record Bookmark(UUID journal, UUID entry) {}
