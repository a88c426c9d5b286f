package dev.regent.node.instance.api;

/** The versions of a running server and of the programs that have replaced it on disk. */
public record PendingUpdate(String running, String installed) {}
