package dev.regent.node.instance.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SessionErrorsTest {
  @ParameterizedTest
  @CsvSource({
    "28P01, password authentication failed, false",
    "28000, pg_hba.conf rejects connection, false",
    "53300, too many clients already, false",
    "42501, permission denied for database, false",
    "57P03, the database system is starting up, false",
    "3D000, database \"could not open file\" does not exist, false",
    "55000, database \"x is not a valid data directory\" is not currently accepting connections, false",
    "22023, '\"base/5\" is not a valid data directory', true",
    "58P01, could not open shared memory segment, true",
    "42501, could not open shared memory segment, true",
    "42501, permission denied for database \"could not open shared memory segment\", false",
    "53000, could not open shared memory segment, false",
    "XX001, invalid page in block 1, true",
    "42501, could not open file, true"
  })
  void onlyDamageOfOneMachineIsAFault(String state, String message, boolean isFault) {
    assertThat(SessionErrors.fault(new SQLException(message, state)).isPresent())
        .isEqualTo(isFault);
  }
}
