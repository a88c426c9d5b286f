package dev.regent.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.AnnotatedElement;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/**
 * Keeps the tests of the {@link Area} in the property {@code tests.area}, by default {@code
 * verify}.
 */
public final class AreaFilter implements PostDiscoveryFilter {
  /** The property's value for tests that were selected by name. */
  private static final String ANY = "any";

  private static final Path TABLE = Path.of("../src/test/areas");

  private final List<String> areas = readAreas();
  private final String selected;

  public AreaFilter() {
    this(System.getProperty("tests.area", Area.VERIFY));
  }

  public AreaFilter(String selected) {
    this.selected = selected.equals(ANY) ? ANY : requireListed(selected);
  }

  @Override
  public FilterResult apply(TestDescriptor test) {
    String area = requireListed(areaOf(test));
    return FilterResult.includedIf(
        selected.equals(ANY)
            || selected.equals(area)
            || (selected.equals(Timed.AREA) && isTimed(test)));
  }

  private static boolean isTimed(TestDescriptor test) {
    return test.getSource()
            .flatMap(AreaFilter::element)
            .filter(element -> element.isAnnotationPresent(Timed.class))
            .isPresent()
        || test.getParent().filter(AreaFilter::isTimed).isPresent();
  }

  /** No command would ever run a test whose area is misspelled. */
  private String requireListed(String area) {
    if (!areas.contains(area)) {
      throw new IllegalArgumentException("src/test/areas has no area " + area);
    }
    return area;
  }

  private static String areaOf(TestDescriptor test) {
    return test.getSource()
        .flatMap(AreaFilter::element)
        .map(element -> element.getAnnotation(Area.class))
        .map(Area::value)
        .or(() -> test.getParent().map(AreaFilter::areaOf))
        .orElse(Area.VERIFY);
  }

  private static Optional<AnnotatedElement> element(TestSource source) {
    return switch (source) {
      case MethodSource method -> Optional.of(method.getJavaMethod());
      case ClassSource type -> Optional.of(type.getJavaClass());
      default -> Optional.empty();
    };
  }

  private static List<String> readAreas() {
    try {
      return Files.readAllLines(TABLE).stream()
          .filter(line -> !line.startsWith("#"))
          .map(line -> line.replaceFirst("[ |].*", ""))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
