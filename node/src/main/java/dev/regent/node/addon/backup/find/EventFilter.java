package dev.regent.node.addon.backup.find;

import java.util.Optional;

/**
 * Which events a search lists.
 *
 * @param table a present or former name, with or without the schema. It includes partitions
 * @param limit the most events of each kind
 */
public record EventFilter(Optional<String> database, Optional<String> table, int limit) {}
