package dev.regent.node.instance;

import dev.regent.node.disk.FileModes;
import dev.regent.node.instance.process.ConnectionCheck;
import dev.regent.node.instance.process.Postmaster;
import dev.regent.node.instance.server.HbaClientAccess;
import dev.regent.node.instance.server.LowerLimits;
import dev.regent.node.instance.server.OwnCertificate;
import dev.regent.node.instance.server.Reload;
import dev.regent.node.instance.server.ServerWatch;
import dev.regent.node.instance.server.SettingsTrial;
import dev.regent.node.instance.server.StartupCleanup;
import dev.regent.node.postgres.directory.DataFolder;

/**
 * The postmaster, and the state that belongs to its runs.
 *
 * @param runs advances at each start and stop, so that a request for one run of the server is not
 *     applied to a later run
 */
record ServerProcess(
    Postmaster postmaster,
    ConnectionCheck connectionCheck,
    ServerWatch watch,
    Reload reload,
    HbaClientAccess admission,
    OwnCertificate certificate,
    LowerLimits lowerLimits,
    SettingsTrial trial,
    StartupCleanup cleanup,
    Starts starts,
    Generation runs) {

  static ServerProcess of(Installation files, Connections sql) {
    DataFolder folder = files.folder();
    Postmaster postmaster = new Postmaster(files.data(), files.commands());
    postmaster.beforeReload(
        () -> {
          files.configuration().restoreFiles(files.data());
          files.configuration().overrideEdits(files.data());
        });
    postmaster.onExit(() -> files.configuration().forgetFiles(files.data()));
    postmaster.onLogLine(
        line ->
            line.deniedFile()
                .ifPresent(
                    file -> {
                      FileModes.restorePath(files.data(), file);
                      files.foreignFiles().moveUnreadable();
                    }));
    ConnectionCheck connection = new ConnectionCheck(sql.sockets().socket, files.settings().port());
    Reload reload = new Reload(folder, postmaster, connection, sql.urgent(), files.commands());
    boolean startsOpen = files.settings().startsOpen();
    return new ServerProcess(
        postmaster,
        connection,
        new ServerWatch(folder, postmaster),
        reload,
        new HbaClientAccess(
            folder, files.configuration(), postmaster, sql.sessions(), reload, startsOpen),
        new OwnCertificate(files::settings, postmaster),
        new LowerLimits(files.data(), files.configuration(), postmaster),
        // Stopping the server must not kill a trial, so it gets Commands of its own.
        new SettingsTrial(files.data(), files.configuration(), files.versions().commands()),
        new StartupCleanup(folder, postmaster),
        new Starts(),
        new Generation());
  }

  boolean isRunning() {
    return postmaster.runs();
  }
}
