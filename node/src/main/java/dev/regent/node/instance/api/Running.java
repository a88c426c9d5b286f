package dev.regent.node.instance.api;

/**
 * The most recently started server.
 *
 * @param version the version in PostgreSQL's notation; empty before the first start
 * @param starts how many times this node has started PostgreSQL
 */
public record Running(String version, long starts) {}
