import static java.lang.classfile.ClassFile.JAVA_8_VERSION;

import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFile.ClassHierarchyResolverOption;
import java.lang.classfile.ClassFile.ConstantPoolSharingOption;
import java.lang.classfile.ClassFile.StackMapsOption;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Converts picocli's classes to the Java 8 class file format. The JVM does not cache classes in a
 * format older than Java 6, so every command would otherwise have to load them from the jar.
 */
final class NewerClasses {
  public static void main(String... jars) throws Exception {
    for (String jar : jars) {
      Path file = Path.of(jar);
      Path old = Files.copy(file, Path.of(jar + ".old"));
      try (URLClassLoader classes = new URLClassLoader(new URL[] {old.toUri().toURL()});
          FileSystem inside = FileSystems.newFileSystem(file)) {
        ClassFile format =
            ClassFile.of(
                StackMapsOption.GENERATE_STACK_MAPS,
                ConstantPoolSharingOption.NEW_POOL,
                ClassHierarchyResolverOption.of(
                    ClassHierarchyResolver.ofResourceParsing(classes)
                        .orElse(ClassHierarchyResolver.defaultResolver())));
        ClassTransform newer =
            ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL)
                .andThen(
                    (made, element) -> {
                      if (element instanceof ClassFileVersion) {
                        made.withVersion(JAVA_8_VERSION, 0);
                      } else {
                        made.with(element);
                      }
                    });
        List<Path> all;
        try (Stream<Path> paths = Files.walk(inside.getPath("/picocli"))) {
          all = paths.filter(each -> each.toString().endsWith(".class")).toList();
        }
        for (Path each : all) {
          Files.write(each, format.transformClass(format.parse(Files.readAllBytes(each)), newer));
        }
      }
      Files.delete(old);
    }
  }
}
