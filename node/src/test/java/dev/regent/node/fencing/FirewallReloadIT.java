package dev.regent.node.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.core.values.Marking;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsRoot;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What the machine's own firewall does to each role's fence, on a real kernel. */
@NeedsRoot
@ResourceLock(Net.NAME)
class FirewallReloadIT {
  private static final String TABLE = "inet regent_" + Net.PORT;
  private static final int PRIMARY_PORT = Net.PORT + 1;

  /** The commands of another program. */
  enum Reload {
    FLUSH("nft flush ruleset"),
    FLUSH_RULES("nft flush table " + TABLE),
    /** The copy was saved when the member had another role. Version 1.0 of nft misprints it. */
    SAVED_COPY("{ echo flush ruleset; sed 's/ .invalid type.//g' \"$0\"; } | nft -f -");

    private final String command;

    Reload(String command) {
      this.command = command;
    }
  }

  @TempDir Path folder;
  private Net net;
  private Fence fence;
  private final AtomicInteger cuts = new AtomicInteger();

  @BeforeEach
  void createTheNamespace() throws Exception {
    net = Net.make(folder);
    fence = fence(false);
  }

  @AfterEach
  void removeTheNamespace() throws Exception {
    if (net != null) {
      Net.endNft();
      net.close();
    }
  }

  @ParameterizedTest
  @EnumSource
  void aStandbyKeepsServingReaders(Reload reload) throws Exception {
    done(fence.install());
    save();
    done(fence.readers(true));
    try (Socket reader = Net.connect()) {
      reload(reload);

      assertThat(done(fence.verify())).isFalse();

      Net.echo(reader);
      Net.connect().close();
      assertThat(done(fence.verify())).isTrue();
      done(fence.readers(false));
      assertThatThrownBy(() -> Net.echo(reader)).isInstanceOf(IOException.class);
    }
  }

  @ParameterizedTest
  @EnumSource
  void aPrimaryReportsItsClientsBlockedUntilTheNextRenewal(Reload reload) throws Exception {
    done(fence.install());
    done(fence.readers(true));
    save();
    done(fence.readers(false));
    renew();
    reload(reload);

    assertThat(done(fence.verify())).isFalse();

    assertThat(cuts).hasValue(1);
    assertThatThrownBy(Net::connect).isInstanceOf(IOException.class);
    renew();
    Net.connect().close();
    Net.connectTo(PRIMARY_PORT).close();
  }

  /** S5 and S9. */
  @ParameterizedTest
  @EnumSource
  void aCandidateStaysDetachedAndWithoutReaders(Reload reload) throws Exception {
    done(fence.install());
    done(fence.readers(true));
    save();
    done(fence.readers(false));
    done(fence.block(List.of(Net.OUTSIDE)));
    reload(reload);

    assertThat(done(fence.verify())).isFalse();

    assertThatThrownBy(Net::connect).isInstanceOf(IOException.class);
    try (ServerSocket oldPrimary = new ServerSocket(Net.PORT)) {
      String connect = "exec 3<>/dev/tcp/%s/%d".formatted(Net.OUTSIDE, oldPrimary.getLocalPort());
      assertThat(Net.inside("bash", "-c", connect)).isFalse();
    }
  }

  @Test
  void aCommandThatFindsNoTableRestoresEachRole() throws Exception {
    done(fence.install());
    done(fence.readers(true));
    reload(Reload.FLUSH);
    done(fence.block(List.of()));
    assertThat(done(fence.verify())).isTrue();
    Net.connect().close();

    done(fence.readers(false));
    renew();
    reload(Reload.FLUSH);
    done(fence.block(List.of()));
    assertThat(cuts).hasValue(1);
  }

  @Test
  void anEmptiedSetOfReadersIsFilledAgain() throws Exception {
    done(fence.install());
    done(fence.readers(true));
    assertThat(Net.inside("nft", "flush set " + TABLE + " readers")).isTrue();

    assertThat(done(fence.verify())).isFalse();

    Net.connect().close();
  }

  @Test
  @Area("networks")
  void aTableWithAnOwnerSurvivesInEachRoleAndIsRestoredIfItsOwnerHasExited() throws Exception {
    assumeTrue(
        Net.inside("nft", "add table inet probe { flags owner, persist; }"),
        "SKIPPED: persistent tables with an owner need Linux 6.9 and nft 1.1");
    fence = fence(true);
    done(fence.install());
    assertThat(fence.isRemovable()).isFalse();
    for (boolean isPrimary : new boolean[] {false, true}) {
      done(fence.readers(!isPrimary));
      if (isPrimary) {
        renew();
      }
      reload(Reload.FLUSH);
      assertThat(done(fence.verify())).isTrue();
      Net.connect().close();

      Net.endNft();
      reload(Reload.FLUSH);
      assertThat(done(fence.verify())).isFalse();
      if (isPrimary) {
        assertThatThrownBy(Net::connect).isInstanceOf(IOException.class);
        renew();
      }
      Net.connect().close();
    }
    assertThat(cuts).hasValue(1);
  }

  /** The chain is the beginning of firewalld's {@code filter_INPUT}. */
  @Test
  void aFirewallThatDoesNotFilterThePrimaryPortIsFound() throws Exception {
    done(fence.install());
    renew();
    String chain =
        "table inet host { chain %s { type filter hook %1$s priority 10;"
            + " ct state { established, related } accept; %s reject with tcp reset; }; }";
    assertThat(Net.inside("nft", chain.formatted("forward", "ct status dnat accept;"))).isTrue();
    assertThat(Net.inside("nft", chain.formatted("input", ""))).isTrue();
    assertThatThrownBy(() -> Net.connectTo(PRIMARY_PORT)).isInstanceOf(IOException.class);
    assertThat(HostFirewall.tableAcceptingRedirects(net.nft(""))).isEmpty();

    assertThat(Net.inside("nft", "insert rule inet host input ct status dnat accept")).isTrue();

    assertThatThrownBy(Net::connect).isInstanceOf(IOException.class);
    Net.connectTo(PRIMARY_PORT).close();
    assertThat(HostFirewall.tableAcceptingRedirects(net.nft(""))).contains("inet host");
  }

  /** A table without an owner is the fallback if the kernel rejects the owner's flags. */
  private Fence fence(boolean mayOwn) throws Exception {
    Ruleset rules = new Ruleset(Net.PORT, PRIMARY_PORT);
    Nft nft = new Nft(net.nft(""), mayOwn ? rules.adopt() : rules.list());
    Fence created =
        new NftablesFence(
            batch ->
                nft.apply(() -> mayOwn ? batch.get() : batch.get().replace("persist", "unknown")),
            System::nanoTime,
            rules,
            Set::of,
            List.of(new Fence.Peer(List.of("192.0.2.77"), Marking.USUAL)),
            Duration.ofSeconds(1));
    created.onCut(cuts::incrementAndGet);
    return created;
  }

  private void renew() {
    assertThat(done(fence.open(System.nanoTime() + Duration.ofMinutes(5).toNanos()))).isTrue();
  }

  private void save() throws InterruptedException {
    assertThat(shell("nft list ruleset >\"$0\"")).isTrue();
  }

  private void reload(Reload reload) throws InterruptedException {
    assertThat(shell(reload.command)).isTrue();
  }

  private boolean shell(String command) throws InterruptedException {
    return Net.inside("sh", "-c", command, folder.resolve("saved.nft").toString());
  }

  private static <T> T done(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }
}
