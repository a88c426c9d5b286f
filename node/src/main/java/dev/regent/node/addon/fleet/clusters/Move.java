package dev.regent.node.addon.fleet.clusters;

/**
 * The move of a cluster from one shared arbiter to another.
 *
 * @param id a random ID, which stays the same when an interrupted move is resumed
 * @param cluster the cluster's name, which is the same at the source and the destination
 * @param configuration the part of the cluster's configuration that the destination needs
 */
public record Move(String id, String cluster, String configuration) {}
