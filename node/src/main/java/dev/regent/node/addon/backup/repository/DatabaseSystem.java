package dev.regent.node.addon.backup.repository;

/**
 * A database system in the repository. A major upgrade creates a new one.
 *
 * @param id PostgreSQL's system identifier
 * @param major the major version of PostgreSQL
 */
public record DatabaseSystem(String id, int major) {}
