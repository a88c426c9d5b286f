package dev.regent.node.cli.view;

import com.typesafe.config.Config;
import dev.regent.node.cli.command.CommandOutput;
import dev.regent.node.cli.command.ConfiguredCommand;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.cli.command.Json;
import dev.regent.node.cli.command.NodeClient;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.SettingsException;
import dev.regent.node.settings.SettingsReader;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.values.Member.Role;
import dev.regent.protocol.values.MemberId;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Prints the connection strings for clients, without the password. */
@Command(
    name = "url",
    description =
        "Prints the connection URLs for clients. They find the current primary automatically, "
            + "also after a failover.",
    mixinStandardHelpOptions = true)
public final class UrlCommand extends ConfiguredCommand {
  /** The name of both the role and the database that a new cluster creates. */
  private static final String DEFAULT_NAME = "app";

  /**
   * The largest accepted {@code tcp_user_timeout}. A larger value is pointless: by default, Linux
   * already closes a connection once its data has gone unacknowledged for about 15 minutes.
   */
  private static final int MAX_USER_TIMEOUT_SECONDS = 900;

  private static final String PROXY_ADVICE =
      """

      If the primary's machine loses power, a client with these URLs can wait 15 minutes for an error.
      To avoid that, connect through regent proxy: regent url --hosts proxy
      """;

  private static final String NODE_ADVICE =
      """

      Node.js drivers reject the libpq URL. For Postgres.js: regent url --for postgres-js
      For node-postgres, which accepts only one host: regent url --hosts proxy --for node-postgres-url
      """;

  private static final String DEFAULT_PROXY = "localhost:6433";

  private static final String OTHER_PROXY_ADDRESSES =
      """

      For a standby, use the proxy's read port: regent url --proxy localhost:6434
      For another container in the Compose network: regent url --proxy proxy:6433
      If you have changed the proxy's ports, pass your own address to --proxy.
      """;

  @Option(names = "--json", description = "Print them as JSON.")
  private boolean json;

  @Option(
      names = "--hosts",
      paramLabel = "WHERE",
      description =
          "inside: the members' own addresses. published: their addresses for clients outside the members' network. proxy: regent proxy on the application's machine. Default: ${DEFAULT-VALUE}")
  private Hosts where = Hosts.inside;

  @Option(
      names = "--proxy",
      paramLabel = "HOST:PORT",
      description =
          "The address at which the client reaches regent proxy, if that is not "
              + DEFAULT_PROXY
              + ". Implies --hosts proxy.")
  private String proxy = "";

  @Option(
      names = "--verify-full",
      paramLabel = "FILE",
      description =
          "Make the client verify the server's certificate and host name. FILE is the client's"
              + " copy of authority.crt, which is in each member's regent.tls.folder. Without this"
              + " option, the client encrypts but does not verify.")
  private String authority = "";

  @Option(
      names = "--user",
      description = "The role that the client logs in as. Default: ${DEFAULT-VALUE}")
  private String user = DEFAULT_NAME;

  @Option(names = "--database", description = "Default: ${DEFAULT-VALUE}")
  private String database = DEFAULT_NAME;

  @Option(
      names = "--tcp-user-timeout",
      paramLabel = "SECONDS",
      description =
          "Make libpq close a connection when the server has not accepted its data for this long."
              + " Without it, a client that writes to a machine that has lost power can wait 15"
              + " minutes. With it, a large COPY fails if it waits that long for a lock."
              + " regent proxy has neither problem.")
  private int userTimeout;

  @Option(
      names = "--for",
      paramLabel = "LIBRARY",
      description =
          "Prints the settings of an application that uses this library: ${COMPLETION-CANDIDATES}")
  private @Nullable Library library;

  /**
   * Which addresses the URLs contain. The constants are lower case because they are the option's
   * values.
   */
  private enum Hosts {
    inside,
    published,
    proxy
  }

  /** A data member. */
  private record Host(String name, String address) {}

  public UrlCommand(Supplier<Config> configuration) {
    super(configuration);
  }

  @Override
  public Integer call() throws InterruptedException {
    if (userTimeout < 0 || userTimeout > MAX_USER_TIMEOUT_SECONDS) {
      throw usageError(
          "--tcp-user-timeout must be between 0 and %d seconds"
              .formatted(MAX_USER_TIMEOUT_SECONDS));
    }
    if (!proxy.isEmpty()) {
      if (!proxy.matches("(\\[[\\p{XDigit}:.]+]|[\\w.-]+):\\d{1,5}")) {
        throw usageError("--proxy must be HOST:PORT, with an IPv6 address in brackets");
      }
      where = Hosts.proxy;
    }
    if (library == Library.NODE_POSTGRES_URL && where != Hosts.proxy) {
      throw usageError(
          "a URL for node-postgres has only one host: add --hosts proxy, or use --for node-postgres");
    }
    Config config = configuration.get();
    NodeSettings settings = SettingsReader.read(config);
    List<Host> members = members(settings);
    List<String> hosts =
        switch (where) {
          case inside -> members.stream().map(Host::address).toList();
          case published -> published(members, SettingsReader.published(config));
          case proxy -> List.of(proxy.isEmpty() ? DEFAULT_PROXY : proxy);
        };
    boolean encrypted = settings.tls().enabled();
    if (!encrypted && !authority.isEmpty()) {
      throw new SettingsException("--verify-full needs regent.tls.enabled = true");
    }
    ConnectionUrls urls =
        new ConnectionUrls(
            hosts,
            user,
            database,
            encrypted,
            authority,
            where == Hosts.proxy,
            userTimeout,
            settings.timing().connections().sessions());
    String password = settings.postgres().secrets().resolve(DEFAULT_NAME).toString();
    PrintWriter out = spec.commandLine().getOut();
    if (library != null) {
      out.print(library.settings(urls));
      if (library == Library.POSTGRES_JS && !authority.isEmpty()) {
        CommandOutput.error(spec, "Start Node.js with NODE_EXTRA_CA_CERTS=" + authority);
      }
    } else if (json) {
      out.println(Json.pretty(output(urls, password)));
    } else {
      out.print(text(urls, password));
      out.print(urls.proxied() && proxy.isEmpty() ? OTHER_PROXY_ADDRESSES : "");
      out.print(NODE_ADVICE);
    }
    out.flush();
    return ExitStatus.OK;
  }

  /** Returns the data members as the local node reports them, or as configured if it is down. */
  private static List<Host> members(NodeSettings settings) {
    List<Host> told =
        new NodeClient(settings)
            .status().stream()
                .flatMap(status -> status.members().stream())
                .filter(row -> !row.leaving())
                .flatMap(
                    row ->
                        row.postgresAddress().stream()
                            .map(address -> new Host(row.member(), address)))
                .toList();
    return told.isEmpty()
        ? settings.members().stream()
            .filter(member -> member.role() == Role.DATA)
            .map(
                member ->
                    new Host(
                        member.name().name(),
                        MemberRow.address(member.host(), member.postgresPort())))
            .toList()
        : told;
  }

  private static List<String> published(List<Host> members, Map<MemberId, String> addresses) {
    return members.stream()
        .map(
            member -> {
              @Nullable String address = addresses.get(new MemberId(member.name()));
              if (address == null) {
                throw new SettingsException(
                    ("member %s has no address for clients outside the members' network: set published = "
                            + "\"host:port\"")
                        .formatted(member.name()));
              }
              return address;
            })
        .toList();
  }

  private static Output output(ConnectionUrls urls, String password) {
    return new Output(
        urls.jdbc(),
        urls.libpq(),
        urls.database(),
        urls.user(),
        urls.user().equals(DEFAULT_NAME) ? Optional.of(password) : Optional.empty(),
        urls.hosts());
  }

  private static String text(ConnectionUrls urls, String password) {
    String known = "password  in the file %s on every data member\n".formatted(password);
    return """
    JDBC      %s
    libpq     %s
    user      %s
    """
            .formatted(urls.jdbc(), urls.libpq(), urls.user())
        + (urls.user().equals(DEFAULT_NAME) ? known : "")
        + (urls.proxied() || urls.userTimeoutSeconds() > 0 ? "" : PROXY_ADVICE);
  }

  /** The output of {@code --json}. */
  record Output(
      String jdbc,
      String libpq,
      String database,
      String user,
      Optional<String> passwordFile,
      List<String> hosts) {}
}
