package dev.regent.node.cli.view;

import dev.regent.node.settings.syntax.Quoted;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Client libraries, each with the settings that make it find the primary, including after a
 * failover. The settings contain no password: most libraries read it from {@code PGPASSWORD}.
 */
enum Library {
  LIBPQ,
  PGJDBC,
  HIKARICP,
  PGX,
  PSYCOPG,
  SQLALCHEMY,
  NODE_POSTGRES,
  NODE_POSTGRES_URL,
  POSTGRES_JS,
  PRISMA,
  RAILS;

  /** Returns the code or configuration with which an application connects to these hosts. */
  String settings(ConnectionUrls urls) {
    return switch (this) {
      case LIBPQ -> urls.libpq() + "\n";
      case PGJDBC -> urls.jdbc() + "\n";
      case HIKARICP -> hikaricp(urls);
      case PGX -> pgx(urls);
      case PSYCOPG -> psycopg(urls);
      case SQLALCHEMY -> sqlalchemy(urls);
      case NODE_POSTGRES -> nodePostgres(urls);
      case NODE_POSTGRES_URL -> urls.nodePostgres().orElseThrow() + "\n";
      case POSTGRES_JS -> urls.postgresJs() + "\n";
      case PRISMA -> prisma(urls);
      case RAILS -> rails(urls);
    };
  }

  /** Returns the name that an operator passes to {@code --for}. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static String hikaricp(ConnectionUrls urls) {
    return """
    # A file for new HikariConfig(FILE). In Spring, prefix each name with "spring.datasource.hikari.".
    jdbcUrl=%s
    username=%s
    # How long a request waits for a new primary, in milliseconds.
    connectionTimeout=30000
    # A connection that does not answer within this time is replaced before it is used.
    validationTimeout=1000
    """
        .formatted(urls.jdbc(), urls.user());
  }

  private static String pgx(ConnectionUrls urls) {
    return """
    config, err := pgxpool.ParseConfig("%s")
    if err != nil {
    \treturn err
    }
    %s// Keepalives detect a dead server while a query is running.
    alive := net.KeepAliveConfig{Enable: true, Idle: %d * time.Second, Interval: %d * time.Second, Count: %d}
    config.ConnConfig.DialFunc = (&net.Dialer{%sKeepAliveConfig: alive}).DialContext
    pool, err := pgxpool.NewWithConfig(ctx, config)
    """
        .formatted(
            urls.plain(),
            urls.proxied()
                ? ""
                : "config.ConnConfig.ConnectTimeout = 10 * time.Second // Per server, including TLS and the login.\n",
            urls.keepalive().idle(),
            urls.keepalive().interval(),
            urls.keepalive().count(),
            urls.proxied() ? "" : "Timeout: time.Second, ");
  }

  private static String psycopg(ConnectionUrls urls) {
    return """
    import time

    import psycopg
    from psycopg_pool import ConnectionPool

    # The pool would back off for 1, 2, 4 … seconds between attempts. This class retries quickly.
    class Session(psycopg.Connection):
        @classmethod
        def connect(cls, *args, **settings):
            end = time.monotonic() + 30
            while True:
                try:
                    return super().connect(*args, **settings)
                except psycopg.OperationalError:
                    if time.monotonic() > end:
                        raise
                time.sleep(0.05)

    # Do not set check=…: it backs off for 1, 2, 4 … seconds after each broken connection.
    pool = ConnectionPool("%s", connection_class=Session)
    """
        .formatted(urls.libpq());
  }

  private static String sqlalchemy(ConnectionUrls urls) {
    String hosts =
        urls.hosts().stream().map(host -> "host=" + host).collect(Collectors.joining("&"));
    return """
    from sqlalchemy import create_engine

    # Each connection is tested before it is used.
    engine = create_engine("postgresql+psycopg://%s@/%s?%s&%s", pool_pre_ping=True)
    """
        .formatted(
            ConnectionUrls.escaped(urls.user()),
            ConnectionUrls.escaped(urls.database()),
            hosts,
            urls.libpqParameters());
  }

  private static String nodePostgres(ConnectionUrls urls) {
    String ssl = urls.authority().isEmpty() ? "{ rejectUnauthorized: false }" : "{ ca }";
    String ca =
        "const ca = require('node:fs').readFileSync(%s)\n"
            .formatted(Quoted.withBackslashes(urls.authority()));
    if (urls.proxied()) {
      return """
      const pg = require('pg')
      %s
      const pool = new pg.Pool({
        host: %s, port: %s, user: %s, database: %s, ssl: %s,
        connectionTimeoutMillis: %d,
      })
      pool.on('error', () => {}) // An idle connection was closed. The pool replaces it.
      """
          .formatted(
              urls.authority().isEmpty() ? "" : ca,
              Quoted.withBackslashes(hostOf(urls.hosts().getFirst())),
              portOf(urls.hosts().getFirst()),
              Quoted.withBackslashes(urls.user()),
              Quoted.withBackslashes(urls.database()),
              urls.encrypted() ? ssl : "false",
              ConnectionUrls.PROXY_WAIT * 1000);
    }
    return """
    const pg = require('pg')
    %s
    // node-postgres accepts only one host. This client moves on to the next one after an error or a standby.
    const hosts = [%s]
    class Client extends pg.Client {
      // Each server gets ten seconds for TLS and the login. The pool's own timeout also covers the wait for a free connection.
      constructor(options) { super(Object.assign(Object.create(options), { connectionTimeoutMillis: 10000 })) }
      connect(done) {
        const host = hosts[0]
        Object.assign(this, host)
        const end = error => {
          if (error && hosts[0] === host) hosts.push(hosts.shift())
          if (error) this.end()
          done(error)
        }
        super.connect(error => error ? end(error) : this.query('show transaction_read_only', (error, answer) =>
          end(error ?? (answer.rows[0].transaction_read_only === 'on' ? new Error('this server is a standby') : null))))
        // The TCP connection gets one second. setImmediate lets a busy process notice that it has succeeded.
        const socket = this.connection.stream
        setTimeout(() => setImmediate(() => socket.connecting && socket.destroy(new Error('timeout expired'))), 1000).unref()
      }
    }
    const pool = new pg.Pool({
      Client, user: %s, database: %s, ssl: %s,
      connectionTimeoutMillis: 30000, keepAlive: true, keepAliveInitialDelayMillis: 2000,
    })
    pool.on('error', () => {}) // An idle connection was closed. The pool replaces it.
    """
        .formatted(
            urls.authority().isEmpty() ? "" : ca,
            urls.hosts().stream()
                .map(
                    host ->
                        "{ host: %s, port: %s }"
                            .formatted(Quoted.withBackslashes(hostOf(host)), portOf(host)))
                .collect(Collectors.joining(", ")),
            Quoted.withBackslashes(urls.user()),
            Quoted.withBackslashes(urls.database()),
            urls.encrypted() ? ssl : "false");
  }

  private static String prisma(ConnectionUrls urls) {
    return nodePostgres(urls)
        + """

        const { PrismaPg } = require('@prisma/adapter-pg')
        const prisma = new PrismaClient({ adapter: new PrismaPg(pool) })
        """;
  }

  private static String rails(ConnectionUrls urls) {
    String mode = urls.authority().isEmpty() ? "require" : "verify-full";
    String authority =
        urls.authority().isEmpty() ? "" : "  sslrootcert: %s\n".formatted(urls.authority());
    return """
        production:
          adapter: postgresql
          host: "%s"
          port: "%s"
          database: %s
          username: %s
          target_session_attrs: %s
          connect_timeout: %d
          keepalives_idle: %d
          keepalives_interval: %d
          keepalives_count: %d
        """
            .formatted(
                urls.hosts().stream().map(Library::hostOf).collect(Collectors.joining(",")),
                urls.hosts().stream().map(Library::portOf).collect(Collectors.joining(",")),
                urls.database(),
                urls.user(),
                urls.proxied() ? "any" : "read-write", // The proxy's port selects the server.
                urls.proxied() ? ConnectionUrls.PROXY_WAIT : 2,
                urls.keepalive().idle(),
                urls.keepalive().interval(),
                urls.keepalive().count())
        + (urls.userTimeoutSeconds() == 0
            ? ""
            : "  tcp_user_timeout: %d\n".formatted(urls.userTimeoutSeconds() * 1000))
        + (urls.encrypted() ? "  sslmode: %s\n%s".formatted(mode, authority) : "");
  }

  private static String hostOf(String address) {
    return address.substring(0, address.lastIndexOf(':')).replaceFirst("^\\[(.*)]$", "$1");
  }

  private static String portOf(String address) {
    return address.substring(address.lastIndexOf(':') + 1);
  }
}
