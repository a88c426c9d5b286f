package dev.regent.node.instance;

import dev.regent.node.api.ServerContext;
import dev.regent.node.instance.api.Diagnostics;
import dev.regent.node.postgres.config.Configuration;
import dev.regent.node.postgres.config.RuntimeSettings;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.directory.DataFolder;
import dev.regent.node.postgres.programs.InstalledVersions;
import dev.regent.node.postgres.sql.OwnTransactions;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.WalUsage;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Implements {@link ServerContext}. */
record AddOnAccess(
    Installation files, Connections sql, ServerProcess process, Diagnostics diagnostics)
    implements ServerContext {

  @Override
  public DataFolder folder() {
    return files.folder();
  }

  @Override
  public InstalledVersions versions() {
    return files.versions();
  }

  @Override
  public Sessions sessions() {
    return sql.sessions();
  }

  @Override
  public PersistentSession questions() {
    return sql.questions();
  }

  @Override
  public PersistentSession maintenanceSession() {
    return sql.maintenance();
  }

  @Override
  public OwnTransactions ownTransactions() {
    return sql.ownTransactions();
  }

  @Override
  public boolean isRunning() {
    return process.isRunning();
  }

  @Override
  public CompletionStage<List<List<String>>> ask(String query) {
    return diagnostics.ask(query);
  }

  @Override
  public CompletionStage<WalUsage> walUsage() {
    return diagnostics.walUsage();
  }

  @Override
  public void suspendLogins(boolean suspend) throws Exception {
    process.admission().suspendLogins(suspend);
  }

  @Override
  public void configureReplacement(Path directory, int version) throws Exception {
    Configuration configuration = files.configuration();
    String standbys = configuration.runtime(files.data()).synchronousStandbyNames();
    configuration.forgetFiles(directory); // An earlier upgrade has used the same path.
    configuration.changeRuntime(directory, old -> RuntimeSettings.EMPTY.waitingFor(standbys, ""));
    configuration.generate(directory, version, ControlFile.of(directory).limits());
  }
}
