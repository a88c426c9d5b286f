package dev.regent.testing.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;

/**
 * A parser as the {@link Fuzzer} sees it.
 *
 * @param samples valid inputs, from which the fuzzer derives all others
 * @param invalid inputs that the parser must reject, such as those that once exposed a fault
 * @param rejections the exceptions with which the parser may reject an input. A subclass of an
 *     unchecked exception does not count, because the JDK throws those, without a useful message
 * @param repair restores the checksums and lengths of an input, so that the parser reads past them
 */
public record Parser(
    String name,
    List<byte[]> samples,
    List<byte[]> invalid,
    Reader reader,
    List<Class<? extends Exception>> rejections,
    Repair repair) {

  /** Parses an input. */
  public interface Reader {
    /** Returns false if the parser has rejected or skipped the input without an exception. */
    boolean accepts(byte[] input) throws Exception;
  }

  /** Parses a text. */
  public interface TextReader {
    /** Returns false if the parser has rejected or skipped the text without an exception. */
    boolean accepts(String text) throws Exception;
  }

  /** Turns a sample or a mutated sample into an input. It may change its argument. */
  public interface Repair {
    byte[] apply(byte[] input) throws IOException;
  }

  public static Parser of(String name, List<byte[]> samples, Reader reader) {
    return new Parser(name, samples, List.of(), reader, List.of(), input -> input);
  }

  public static Parser ofText(String name, List<String> samples, TextReader reader) {
    return of(name, bytes(samples), input -> reader.accepts(new String(input, UTF_8)));
  }

  /** Describes a parser that reads this file. */
  public static Parser ofFile(
      String name, List<byte[]> samples, Path file, Callable<Boolean> reader) throws IOException {
    Files.createDirectories(file.resolveSibling(""));
    return of(
        name,
        samples,
        input -> {
          Files.deleteIfExists(file); // Overwriting would make ext4 flush the file to disk.
          Files.write(file, input);
          return reader.call();
        });
  }

  public static List<byte[]> bytes(List<String> texts) {
    return texts.stream().map(text -> text.getBytes(UTF_8)).toList();
  }

  public Parser rejectingWith(Class<? extends Exception> rejection) {
    List<Class<? extends Exception>> all = new ArrayList<>(rejections);
    all.add(rejection);
    return new Parser(name, samples, invalid, reader, all, repair);
  }

  /** Sets the invalid inputs, which are repaired like samples. */
  public Parser withInvalid(byte[]... inputs) {
    return new Parser(name, samples, List.of(inputs), reader, rejections, repair);
  }

  public Parser withInvalid(String... texts) {
    return withInvalid(bytes(List.of(texts)).toArray(byte[][]::new));
  }

  public Parser repairedBy(Repair newRepair) {
    return new Parser(name, samples, invalid, reader, rejections, newRepair);
  }

  /** Whether the parser accepts the input. Throws any exception that is not a rejection. */
  boolean accepts(byte[] input) throws Exception {
    try {
      return reader.accepts(input);
    } catch (Exception e) {
      if (isRejection(e)) {
        return false;
      }
      throw e;
    }
  }

  private boolean isRejection(Exception thrown) {
    // An unexpected end of input explains itself.
    boolean hasMessage =
        thrown instanceof EOFException || !Objects.toString(thrown.getMessage(), "").isBlank();
    return hasMessage
        && (thrown instanceof RuntimeException
            ? rejections.contains(thrown.getClass())
            : rejections.stream().anyMatch(rejection -> rejection.isInstance(thrown)));
  }
}
