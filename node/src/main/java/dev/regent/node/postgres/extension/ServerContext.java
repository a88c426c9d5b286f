package dev.regent.node.postgres.extension;

import dev.regent.node.postgres.api.Diagnostics;
import dev.regent.node.postgres.config.Configuration;
import dev.regent.node.postgres.directory.DataFolder;
import dev.regent.node.postgres.process.InstalledVersions;
import dev.regent.node.postgres.process.Postmaster;
import dev.regent.node.postgres.server.HbaClientAccess;
import dev.regent.node.postgres.sql.OwnTransactions;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.sql.Sessions;

/**
 * The parts of a data member's PostgreSQL that an add-on may use. The methods of {@code
 * diagnostics} do not block, but the methods of all other parts do.
 *
 * @param questions the shared session for short queries on behalf of an operator
 * @param maintenanceSession the shared session for maintenance jobs
 */
public record ServerContext(
    Diagnostics diagnostics,
    DataFolder folder,
    InstalledVersions versions,
    Configuration configuration,
    Postmaster postmaster,
    HbaClientAccess clientAccess,
    Sessions sessions,
    PersistentSession questions,
    PersistentSession maintenanceSession,
    OwnTransactions ownTransactions) {}
