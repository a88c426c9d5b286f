package dev.regent.node.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A {@link FakeMember} that accepts commands and shows their progress in its status. */
public final class OrderedMember implements AutoCloseable {
  /** The commands that it has received. */
  public final List<String> orders = new CopyOnWriteArrayList<>();

  /** The response to every command. */
  public String answer = "{\"accepted\": true, \"sentence\": \"it is done\"}";

  /** The members that its status shows until the first command arrives. */
  public String before = "";

  /** The members that successive status requests show after the command. The last entry repeats. */
  public List<String> after = List.of();

  private final FakeMember member;

  public OrderedMember() throws IOException {
    member =
        FakeMember.start()
            .answers(
                "/regent/orders",
                200,
                order -> {
                  orders.add(order);
                  return answer;
                })
            .answers("/regent/status", 200, question -> "{\"members\": [%s]}".formatted(look()));
  }

  private String look() {
    if (orders.isEmpty() || after.isEmpty()) {
      return before;
    }
    String now = after.getFirst();
    after = after.size() > 1 ? after.subList(1, after.size()) : after;
    return now;
  }

  /** Runs a command against this member, with the token file in the given directory. */
  public TypedCommand exec(Path folder, String... words) {
    return member.exec(folder, words);
  }

  @Override
  public void close() {
    member.close();
  }
}
