package dev.regent.node.witness;

/**
 * Says in a record's file that a {@link Journal} may have a newer record. Each version of the file
 * gets a new one, so an entry never applies to a later version.
 *
 * @param journal the journal's identity
 * @param entry the key under which the newer record is there
 * @param folder where the file was written; a copy elsewhere must not use up the entry
 */
record Bookmark(String journal, String entry, String folder) {}
