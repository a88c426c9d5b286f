package dev.regent.node.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.MemberId;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class CommandDocumentTest {

  @Test
  void aMemberIsWrittenAsInTheConfiguration() {
    String text =
        """
        {"order": "add", "member": {"name": "d", "role": "data", "host": "fd00::9", "port": 1,
         "ring-port": "2", "postgres-port": 3, "management-port": 4, "priority": 5, "nosync": true}}
        """;
    Member member =
        new Member(new MemberId("d"), Member.Role.DATA, "fd00::9", 1, 2, 3, 4, 5, false, false);
    assertThat(CommandDocument.read(text)).isEqualTo(new OperatorCommand.Add(member));
  }

  static Stream<OperatorCommand> orders() {
    MemberId b = new MemberId("b");
    return Stream.of(
        new OperatorCommand.SwitchOver(Optional.of(b), Optional.of(new Epoch(3))),
        new OperatorCommand.SwitchOver(Optional.empty(), Optional.empty()),
        new OperatorCommand.Pause(),
        new OperatorCommand.Resume(true),
        new OperatorCommand.Failover(Optional.of(new Epoch(3))),
        new OperatorCommand.Add(new Member(b, Member.Role.DATA, "h", 1, 2, 3, 4, 5, true, false)),
        new OperatorCommand.Add(
            new Member(b, Member.Role.ARBITER, "h", 1, 2, 3, 4, 0, false, false)),
        new OperatorCommand.Remove(b),
        new OperatorCommand.Move(b, "fd00::9"),
        new OperatorCommand.Reinitialize(b, true),
        new OperatorCommand.CancelClone(b),
        new OperatorCommand.CatchUp(b),
        new OperatorCommand.CatchUp(b, true),
        new OperatorCommand.CheckUpgrade(b, 19, true),
        new OperatorCommand.ForcePromotion(b, Set.of(new MemberId("a"), new MemberId("c")), 7));
  }

  @ParameterizedTest
  @MethodSource("orders")
  void everyCommandSurvivesARoundTrip(OperatorCommand command) {
    assertThat(CommandDocument.read(CommandDocument.write(command))).isEqualTo(command);
  }

  @Test
  void omittedFieldsHaveTheDefaultsOfTheConfiguration() {
    Member member =
        new Member(
            new MemberId("b"), Member.Role.ARBITER, "h", 7355, 7356, 5432, 7626, 0, false, false);
    assertThat(
            CommandDocument.read(
                "{\"order\": \"add\", \"member\": {\"name\": \"b\", \"role\": \"arbiter\", \"host\": \"h\"}}"))
        .isEqualTo(new OperatorCommand.Add(member));
  }

  @Test
  void aRemoveCommandMustNameAMember() {
    assertThat(CommandDocument.read("{\"order\": \"remove\", \"member\": \"d\"}"))
        .isEqualTo(new OperatorCommand.Remove(new MemberId("d")));
    declined("{\"order\": \"remove\"}", "\"member\" is missing");
  }

  @Test
  void anInvalidCommandIsRejectedWithTheReason() {
    declined("{\"order\": \"add\"}", "the new member");
    declined("{\"order\": \"add\", \"member\": {\"name\": \"d\", \"role\": \"data\"}}", "host");
    declined(
        "{\"order\": \"add\", \"member\": {\"name\": \"d\", \"role\": \"data\", \"host\": \"h\", \"prot\": 1}}",
        "prot (the new member:1): unknown key");
    declined(
        "{\"order\": \"add\", \"member\": {\"name\": \"d\", \"role\": \"data\", \"host\": \"h\", \"port\": 0}}",
        "from 1 to 65535");
  }

  private static void declined(String text, String reason) {
    assertThatThrownBy(() -> CommandDocument.read(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(reason);
  }
}
