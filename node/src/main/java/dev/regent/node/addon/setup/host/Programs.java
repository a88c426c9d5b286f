package dev.regent.node.addon.setup.host;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Runs other programs. Tests replace the programs that would change the machine. */
public interface Programs {
  /** The exit status of a program that is not installed, as a shell reports it. */
  int NOT_FOUND = 127;

  /**
   * Runs a program in the root directory, and waits until it has exited.
   *
   * @param input the program's standard input, one byte for each character
   */
  Result run(List<String> command, String input) throws IOException;

  default Result run(String... command) throws IOException {
    return run(List.of(command), "");
  }

  /**
   * The result of a program.
   *
   * @param bytes its standard output, one character for each byte, so that a file of any encoding
   *     can be copied
   */
  record Result(List<String> command, int status, String bytes, String errors) {
    public boolean succeeded() {
      return status == 0;
    }

    /** Returns the standard output as text, without surrounding white space. */
    public String text() {
      return new String(bytes.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8)
          .strip();
    }

    /** Returns the errors without the name of the command, which the caller prints again. */
    public String reason() {
      return errors.strip().replaceFirst("(?m)^regent( setup)?: ", "");
    }

    /** Returns this result if the program has succeeded, and throws otherwise. */
    public Result orFail() {
      if (!succeeded()) {
        throw new SetupException(
            "%s failed with exit status %d: %s", String.join(" ", command), status, errors.strip());
      }
      return this;
    }
  }
}
