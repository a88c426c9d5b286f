package dev.regent.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The programs in {@code bench/}, which run from source, still compile against the node's classes.
 */
class MeasurementsTest {
  @Test
  void everyProgramCompiles(@TempDir Path classes) throws Exception {
    var compiler = ToolProvider.getSystemJavaCompiler();
    StringWriter messages = new StringWriter();
    try (Stream<Path> files = Files.list(Path.of("../bench"));
        var manager = compiler.getStandardFileManager(null, null, null)) {
      List<File> programs =
          files.filter(file -> file.toString().endsWith(".java")).map(Path::toFile).toList();
      var task =
          compiler.getTask(
              messages,
              manager,
              null,
              List.of("-proc:none", "-d", classes.toString()),
              null,
              manager.getJavaFileObjectsFromFiles(programs));
      assertThat(task.call()).as(messages.toString()).isTrue();
      assertThat(programs).isNotEmpty();
    }
  }
}
