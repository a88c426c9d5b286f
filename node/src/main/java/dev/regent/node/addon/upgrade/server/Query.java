package dev.regent.node.addon.upgrade.server;

import java.util.List;

/** Runs a query on the local server and returns its rows as text. */
@FunctionalInterface
interface Query {
  List<List<String>> rows(String sql) throws Exception;
}
