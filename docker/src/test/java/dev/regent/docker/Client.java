package dev.regent.docker;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** A client on this host that queries one member, whatever its role, as user {@code app}. */
public final class Client implements AutoCloseable {
  private final String url;
  private final Supplier<String> password;
  private Optional<Connection> session = Optional.empty();

  public Client(Member member, String password) {
    this(member.postgresPort(), () -> password, Duration.ofSeconds(2));
  }

  /** Creates a client of a published port, which asks for the password at each login. */
  public Client(int port, Supplier<String> password, Duration socketTimeout) {
    this("127.0.0.1:" + port, password, socketTimeout);
  }

  /** Creates a client of the server at {@code HOST:PORT}. */
  public Client(String address, Supplier<String> password, Duration socketTimeout) {
    this.url =
        "jdbc:postgresql://%s/app?connectTimeout=2&socketTimeout=%d"
            .formatted(address, socketTimeout.toSeconds());
    this.password = password;
  }

  /** Whether the member answers: in the open session or, if that is lost, in a new one. */
  boolean isAnswered() {
    boolean had = session.isPresent();
    return answer("select 1").isPresent() || (had && answer("select 1").isPresent());
  }

  /** Returns the single value of the result; empty if the member does not answer. */
  public Optional<String> answer(String question) {
    try {
      Connection open =
          session.isPresent()
              ? session.get()
              : DriverManager.getConnection(url, "app", password.get());
      session = Optional.of(open);
      try (Statement statement = open.createStatement();
          ResultSet rows = statement.executeQuery(question)) {
        return rows.next() ? Optional.of(rows.getString(1)) : Optional.empty();
      }
    } catch (SQLException e) {
      close();
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    session.ifPresent(
        open -> {
          try {
            open.close();
          } catch (SQLException e) {
            // The connection was already lost.
          }
        });
    session = Optional.empty();
  }
}
