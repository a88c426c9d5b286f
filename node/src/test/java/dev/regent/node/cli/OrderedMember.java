package dev.regent.node.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A {@link FakeMember} that accepts commands and shows their progress in its status. */
public final class OrderedMember implements AutoCloseable {
  /** Those that it was given. */
  public final List<String> orders = new CopyOnWriteArrayList<>();

  /** To each order. */
  public String answer = "{\"accepted\": true, \"sentence\": \"it is done\"}";

  /** The members in its status until the first order. */
  public String before = "";

  /** The same at each look after it, if there is a change; the last one stays. */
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

  /** Runs a command with the token in that folder. */
  public TypedCommand types(Path folder, String... words) {
    return member.types(folder, words);
  }

  @Override
  public void close() {
    member.close();
  }
}
