package dev.regent.node;

import dev.regent.node.addon.backup.catalog.RepositoryParsers;
import dev.regent.node.addon.backup.command.TimeParsers;
import dev.regent.node.addon.cache.CacheParsers;
import dev.regent.node.addon.fleet.clusters.FleetParsers;
import dev.regent.node.addon.fleet.journal.JournalParsers;
import dev.regent.node.addon.pooler.filter.FilterParsers;
import dev.regent.node.addon.pooler.pgbouncer.PgBouncerParsers;
import dev.regent.node.addon.pooler.proxy.ProxyParsers;
import dev.regent.node.disk.StoredParsers;
import dev.regent.node.fencing.FencingParsers;
import dev.regent.node.http.HttpParsers;
import dev.regent.node.http.health.HealthParsers;
import dev.regent.node.instance.copy.CopyParsers;
import dev.regent.node.instance.inspection.InspectionParsers;
import dev.regent.node.instance.wal.WalParsers;
import dev.regent.node.network.pekko.WireParsers;
import dev.regent.node.observation.environment.EnvironmentParsers;
import dev.regent.node.observation.history.HistoryParsers;
import dev.regent.node.postgres.catalog.CatalogParsers;
import dev.regent.testing.fuzz.Fuzzer;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Fuzzes the node's parsers in six groups. The class {@code …Parsers} of a package supplies the
 * samples, and reaches the parsers that are not public.
 */
class FuzzTest {
  @TempDir Path folder;

  @TestFactory
  Stream<DynamicTest> wireFrames() throws Exception {
    WireParsers wire = new WireParsers();
    return Fuzzer.tests(
            List.of(
                WireParsers.frames(),
                wire.messages(),
                WireParsers.gossip(),
                WireParsers.gossipConfiguration(),
                FencingParsers.guardLine(),
                HttpParsers.command(),
                HttpParsers.status()))
        .onClose(wire::close);
  }

  @TestFactory
  Stream<DynamicTest> storedRecords() throws Exception {
    return Fuzzer.tests(
        List.of(
            StoredParsers.witnessRecord(),
            JournalParsers.journal(folder),
            StoredParsers.formatMarker(folder),
            StoredParsers.clusterSettings(folder),
            StoredParsers.copyId(folder.resolve("copy")),
            StoredParsers.confirmedWal(folder),
            StoredParsers.lastStart(folder),
            StoredParsers.privateKey(folder),
            InspectionParsers.promotionMark(folder),
            HistoryParsers.history(folder),
            EnvironmentParsers.stalls(folder),
            CacheParsers.hotSet(),
            FleetParsers.bundle(),
            FleetParsers.departure(folder)));
  }

  @TestFactory
  Stream<DynamicTest> wal() throws Exception {
    return Fuzzer.tests(
        List.of(
            WalParsers.records(folder.resolve("records")),
            RepositoryParsers.archivedSegment(folder),
            WalParsers.history(folder.resolve("history")),
            RepositoryParsers.archivedHistory(),
            WalParsers.backupLabel(folder.resolve("label")),
            WalParsers.lsn()));
  }

  @TestFactory
  Stream<DynamicTest> controlFile() throws Exception {
    return Fuzzer.tests(
        List.of(
            WalParsers.controlFile(folder.resolve("control")),
            CatalogParsers.page(folder.resolve("page")),
            CatalogParsers.relationMap(folder.resolve("map")),
            CopyParsers.slotState(),
            CopyParsers.pageChecksums()));
  }

  @TestFactory
  Stream<DynamicTest> startupPackets() {
    return Fuzzer.tests(
        List.of(
            FilterParsers.startupPacket(),
            ProxyParsers.cancelRequest(),
            ProxyParsers.endpoint(),
            PgBouncerParsers.consoleResult()));
  }

  @TestFactory
  Stream<DynamicTest> times() {
    return Fuzzer.tests(
        List.of(
            TimeParsers.restoreTarget(),
            TimeParsers.startTime(),
            TimeParsers.duration(),
            TimeParsers.size(),
            TimeParsers.serverLog("postgresql.log"),
            TimeParsers.serverLog("postgresql.csv"),
            TimeParsers.serverLog("postgresql.json"),
            HealthParsers.lagLimit()));
  }
}
