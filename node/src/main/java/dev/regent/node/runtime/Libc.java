package dev.regent.node.runtime;

import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.reflect.Array;
import java.nio.Buffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * Calls the C library. The JDK's foreign function API is used through reflection, because Java 21
 * has it only as a preview.
 */
public final class Libc {
  private static final String FOREIGN = "java.lang.foreign.";
  private static final int ARGUMENTS = 6;

  private Libc() {}

  /** Calls a function that {@link #function} has returned. */
  public static long call(MethodHandle function, long... arguments) throws IOException {
    long[] all = Arrays.copyOf(arguments, ARGUMENTS);
    try {
      return (long) function.invokeExact(all[0], all[1], all[2], all[3], all[4], all[5]);
    } catch (Throwable e) {
      throw new IOException("a call of the C library failed", e);
    }
  }

  /**
   * Looks up a function as if it had six long parameters. On 64-bit Linux, such arguments are
   * passed in registers, and a function ignores those that it does not declare.
   */
  public static MethodHandle function(String name) throws IOException {
    try {
      Object linker = type("Linker").getMethod("nativeLinker").invoke(null);
      Object library = type("Linker").getMethod("defaultLookup").invoke(linker);
      Optional<?> symbol =
          (Optional<?>) type("SymbolLookup").getMethod("find", String.class).invoke(library, name);
      Object word = type("ValueLayout").getField("JAVA_LONG").get(null);
      Object[] words = (Object[]) Array.newInstance(type("MemoryLayout"), ARGUMENTS);
      Arrays.fill(words, word);
      Object signature =
          type("FunctionDescriptor")
              .getMethod("of", type("MemoryLayout"), words.getClass())
              .invoke(null, word, words);
      Object options = Array.newInstance(type("Linker$Option"), 0);
      return (MethodHandle)
          type("Linker")
              .getMethod(
                  "downcallHandle",
                  type("MemorySegment"),
                  type("FunctionDescriptor"),
                  options.getClass())
              .invoke(linker, symbol.orElseThrow(), signature, options);
    } catch (ReflectiveOperationException | RuntimeException e) {
      throw new IOException("this JVM cannot call " + name, e);
    }
  }

  /** Returns the address of a direct buffer. */
  public static long addressOf(Buffer direct) throws IOException {
    try {
      Object memory =
          type("MemorySegment").getMethod("ofBuffer", Buffer.class).invoke(null, direct);
      return (long) type("MemorySegment").getMethod("address").invoke(memory);
    } catch (ReflectiveOperationException e) {
      throw new IOException("this JVM cannot call the C library", e);
    }
  }

  private static Class<?> type(String name) throws ClassNotFoundException {
    return Class.forName(FOREIGN + name);
  }
}
