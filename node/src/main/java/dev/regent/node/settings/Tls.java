package dev.regent.node.settings;

import java.nio.file.Path;

/**
 * Encryption between members.
 *
 * @param enabled whether members use TLS; otherwise they communicate unencrypted
 * @param folder the folder with this member's key and certificate, and the authority's certificate
 * @param spare the folder in which the node keeps a copy of those files
 */
public record Tls(boolean enabled, Path folder, Path spare) {
  /** The name of the spare folder in the witness directory. */
  static final String SPARE = "spare-certificates";
}
