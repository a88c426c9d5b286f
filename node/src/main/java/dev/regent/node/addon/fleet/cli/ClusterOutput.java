package dev.regent.node.addon.fleet.cli;

/** The output of {@code --json} for a command that adds or removes a cluster. */
record ClusterOutput(String cluster) {}
