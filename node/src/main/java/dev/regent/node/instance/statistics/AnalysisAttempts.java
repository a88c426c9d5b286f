package dev.regent.node.instance.statistics;

import dev.regent.node.instance.statistics.ChangedTables.Table;
import dev.regent.node.postgres.background.YieldingSession;
import dev.regent.node.postgres.config.HostAuthentication;
import dev.regent.node.postgres.sql.OwnTransactions;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

/**
 * Counts the unfinished analyses of each table in Regent's own database, so that the next primary
 * does not repeat one that fails. A count applies until something else has analyzed the table.
 */
final class AnalysisAttempts implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** One interruption may have another cause, such as a switchover. */
  private static final int MAX_ATTEMPTS = 2;

  private static final List<String> PREPARE =
      List.of(
          """
          create table if not exists public.regent_analysis_attempts (database oid, relation oid,
            analysis int8 not null, attempts int not null, primary key (database, relation))""",
          "delete from public.regent_analysis_attempts where database not in (select oid from pg_database)");

  private final Session session;
  private final OwnTransactions transactions;
  private boolean isPrepared;

  AnalysisAttempts(Sessions sessions, OwnTransactions transactions) throws SQLException {
    this.session = sessions.open(HostAuthentication.MEMBERS_DATABASE, TIMEOUT);
    this.transactions = transactions;
  }

  /**
   * Records an attempt before it begins, because the statement may crash the server.
   *
   * @return false if the table has no attempt left, or its database no longer exists
   */
  boolean begin(Table table) throws SQLException, IOException {
    if (!isPrepared) {
      session.run("set application_name = " + YieldingSession.APPLICATION_NAME);
      transactions.run(session, PREPARE);
      isPrepared = true;
    }
    return change(
        """
        insert into public.regent_analysis_attempts as old
          select oid, %d, %d, 1 from pg_database where datname = ?::name
          on conflict (database, relation) do update set analysis = excluded.analysis,
            attempts = case old.analysis when excluded.analysis then old.attempts + 1 else 1 end
          where old.analysis <> excluded.analysis or old.attempts < %d"""
            .formatted(table.oid(), table.analysis(), MAX_ATTEMPTS),
        table);
  }

  /** Forgets the attempts, because the last one has succeeded or was postponed. */
  void forget(Table table) throws SQLException, IOException {
    var unused = change("delete from public.regent_analysis_attempts" + where(table), table);
  }

  void giveUp(Table table) throws SQLException, IOException {
    String update = "update public.regent_analysis_attempts set attempts = " + MAX_ATTEMPTS;
    var unused = change(update + where(table), table);
  }

  private static String where(Table table) {
    return " where relation = %d and database = (select oid from pg_database where datname = ?::name)"
        .formatted(table.oid());
  }

  private boolean change(String statement, Table table) throws SQLException, IOException {
    transactions.begin(session);
    String row = session.ask(statement + " returning 1", Session.Reader::text, table.database());
    session.run("commit");
    return !row.isEmpty();
  }

  @Override
  public void close() {
    session.close();
  }
}
