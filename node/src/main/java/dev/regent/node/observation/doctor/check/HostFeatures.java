package dev.regent.node.observation.doctor.check;

import dev.regent.node.api.Check;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/**
 * Gives a hint for each fallback that Regent uses because the host lacks a feature or a privilege.
 *
 * @param isFenceRemovable whether other programs can remove the fence; empty on an arbiter
 * @param kernel the kernel's release
 * @param lacksPriority whether the launcher could not raise the node's priority
 */
public record HostFeatures(
    Optional<BooleanSupplier> isFenceRemovable, String kernel, boolean lacksPriority)
    implements Check {
  private static final Pattern WITHOUT_SYNCFS = Pattern.compile("([1-4]|5\\.[0-7])\\.");

  public static HostFeatures ofThisMachine(Optional<BooleanSupplier> isFenceRemovable) {
    return new HostFeatures(
        isFenceRemovable,
        System.getProperty("os.version", ""),
        "0".equals(System.getProperty("launcher.raisedPriority")));
  }

  @Override
  public List<Finding> findings() {
    List<Finding> hints = new ArrayList<>();
    if (isFenceRemovable.filter(BooleanSupplier::getAsBoolean).isPresent()) {
      hints.add(
          hint(
              "the firewall table is not protected from other programs, because that needs Linux"
                  + " 6.9 and nft 1.1.0",
              "avoid nft flush ruleset and restarts of nftables.service, after which clients can"
                  + " bypass the fence for up to a second"));
    }
    if (isFenceRemovable.isPresent() && WITHOUT_SYNCFS.matcher(kernel).lookingAt()) {
      hints.add(
          hint(
              "PostgreSQL flushes each file separately after a crash, which is slow, because"
                  + " syncfs needs Linux 5.8",
              "upgrade the kernel if the database has many tables"));
    }
    if (isFenceRemovable.isPresent() && lacksPriority) {
      hints.add(
          hint(
              "the node has no CPU priority over PostgreSQL, so very many busy sessions can block"
                  + " all clients",
              "give the container the capability SYS_NICE, or remove any override of Nice from"
                  + " regent.service, and restart the node"));
    }
    return hints;
  }

  private static Finding hint(String observation, String advice) {
    return Finding.hint(ProblemCode.HOST_FEATURE_MISSING, observation, advice);
  }
}
