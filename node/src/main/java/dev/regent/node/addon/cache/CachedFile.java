package dev.regent.node.addon.cache;

import dev.regent.node.disk.Folders;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One segment of a table or an index.
 *
 * @param path the path within the data directory, which is the same on all members
 */
record CachedFile(String path) {
  static final int BLOCK = 8192;

  /** The size of a full segment of 1 GB. */
  static final int MAX_BLOCKS = 131_072;

  private static final Pattern PATH =
      Pattern.compile("(base|pg_tblspc/\\d+/PG_\\w+)/\\d+/\\d+(_fsm|_vm)?(\\.\\d+)?");

  /** Rejects any other path, so that a hot set cannot make a standby open arbitrary files. */
  CachedFile {
    if (!PATH.matcher(path).matches()) {
      throw new IllegalArgumentException("not the file of a relation: " + path);
    }
  }

  /** Lists the files of all databases and tablespaces, without holding their names in memory. */
  static Stream<CachedFile> list(Path data) {
    List<String> spaces =
        entries(data, "pg_tblspc").flatMap(tablespace -> entries(data, tablespace)).toList();
    return Stream.concat(Stream.of("base"), spaces.stream())
        .flatMap(space -> entries(data, space))
        .flatMap(database -> entries(data, database))
        .filter(PATH.asMatchPredicate())
        .map(CachedFile::new);
  }

  private static Stream<String> entries(Path data, String folder) {
    return Folders.names(data.resolve(folder)).map(name -> folder + "/" + name);
  }

  /** Returns the file's length in blocks; 0 if it does not exist. */
  int blocks(Path data) {
    File file = data.resolve(path).toFile();
    return (int) Math.min(MAX_BLOCKS, file.length() / BLOCK);
  }

  /** Returns the database's OID and the file's name, such as {@code 5/16384_vm}. */
  String inDatabase() {
    return path.substring(path.lastIndexOf('/', path.lastIndexOf('/') - 1) + 1);
  }
}
