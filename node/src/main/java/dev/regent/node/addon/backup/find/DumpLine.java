package dev.regent.node.addon.backup.find;

import dev.regent.protocol.values.Lsn;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.HexFormat;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * One WAL record as {@code pg_waldump} 15 to 18 prints it. The fields are found without regular
 * expressions and in one pass, because a search reads hundreds of millions of lines.
 *
 * @param transaction the transaction ID in the record's header; 0 if it has none
 * @param description the offset of the description in the text
 * @param block the offset of the first block reference in the text; -1 if it has none
 */
record DumpLine(String text, int transaction, Lsn position, int description, int block) {
  static final String PREFIX = "rmgr: ";

  private static final String BLOCK = "blkref #0: rel ";

  /** The file of a relation. Its database is 0 for a shared catalog. */
  record RelationFile(int database, int number) {
    /** Whether this is certainly a catalog. A rewrite gives a catalog an ordinary file number. */
    boolean isCatalog() {
      return database == NameStore.SHARED || CatalogRow.isBuiltIn(number);
    }
  }

  /** Parses a line that begins with {@link #PREFIX}. */
  static DumpLine parse(String text) {
    int comma = text.indexOf(',', text.indexOf(',') + 1);
    int transaction = number(text, text.lastIndexOf(' ', comma) + 1, comma);
    int high = comma + ", lsn: ".length();
    int slash = text.indexOf('/', high);
    int end = text.indexOf(',', slash);
    long position =
        HexFormat.fromHexDigitsToLong(text, high, slash) << 32
            | HexFormat.fromHexDigitsToLong(text, slash + 1, end);
    int description = text.indexOf(',', end + 1) + ", desc: ".length();
    return new DumpLine(
        text, transaction, new Lsn(position), description, text.indexOf(BLOCK, description));
  }

  /** Parses an unsigned number. The JDK's parser is slow in a command, which has no C2 compiler. */
  static int number(String text, int from, int until) {
    int value = 0;
    for (int at = Objects.checkIndex(from, until); at < until; at++) {
      value = value * 10 + Objects.checkIndex(text.charAt(at) - '0', 10);
    }
    return value;
  }

  /** Returns the number that follows this beginning of the description. */
  int numberAfter(String beginning) {
    int from = description + beginning.length();
    int until = from;
    while (until < text.length() && Character.isDigit(text.charAt(until))) {
      until++;
    }
    return number(text, from, until);
  }

  /** Whether the record belongs to this resource manager, whose name must end with a space. */
  boolean isOf(String manager) {
    return text.startsWith(manager, PREFIX.length());
  }

  /** Whether the description begins with this text. */
  boolean does(String operation) {
    return text.startsWith(operation, description);
  }

  boolean isPrepare() {
    return isOf("Transaction ") && does("PREPARE ");
  }

  boolean isRestorePoint() {
    return isOf("XLOG ") && does("RESTORE_POINT ");
  }

  boolean isCommit() {
    return isOf("Transaction ") && does("COMMIT");
  }

  boolean isAbort() {
    return isOf("Transaction ") && does("ABORT");
  }

  /** Returns the transaction that a commit or an abort ends, which may have been prepared. */
  int endedTransaction() {
    return isEndOfPrepared()
        ? numberAfter(isCommit() ? "COMMIT_PREPARED " : "ABORT_PREPARED ")
        : transaction;
  }

  private boolean isEndOfPrepared() {
    return does("COMMIT_PREPARED ") || does("ABORT_PREPARED ");
  }

  /** Returns the time of a commit or an abort, such as 2031-01-01 14:04:05.120031 UTC. */
  Instant time() {
    int at = text.indexOf(' ', isEndOfPrepared() ? text.indexOf(':', description) : description);
    return LocalDateTime.of(
            number(text, at + 1, at + 5),
            number(text, at + 6, at + 8),
            number(text, at + 9, at + 11),
            number(text, at + 12, at + 14),
            number(text, at + 15, at + 17),
            number(text, at + 18, at + 20),
            number(text, at + 21, at + 27) * 1000)
        .toInstant(ZoneOffset.UTC);
  }

  /** Passes on the items of a list in a commit or an abort, such as {@code "; subxacts:"}. */
  void forEachItem(String label, Consumer<String> items) {
    int at = text.indexOf(label, description);
    if (at < 0) {
      return;
    }
    int end = text.indexOf(';', at + 1);
    if (end < 0) {
      // The last item of a truncated line may be incomplete.
      int cut = text.indexOf(" …", at);
      end = cut < 0 ? text.length() : text.lastIndexOf(' ', cut - 1);
    }
    for (int from = at + label.length() + 1; from < end; ) {
      int space = text.indexOf(' ', from);
      int until = space < 0 ? end : Math.min(space, end);
      items.accept(text.substring(from, until));
      from = until + 1;
    }
  }

  /** Whether a commit was too long to be read up to the last list that a search uses. */
  boolean lacksItems() {
    return text.endsWith(" more)") && !text.contains("; inval msgs:");
  }

  boolean hasBlock() {
    return block >= 0;
  }

  /** Whether the first block is in the tablespace of the shared catalogs. */
  boolean hasSharedBlock() {
    return hasBlock() && text.startsWith("1664/0/", block + BLOCK.length());
  }

  boolean hasPageImage() {
    return text.indexOf(" FPW", block) >= 0;
  }

  /** Returns the file of the record's first block. */
  RelationFile file() {
    int database = text.indexOf('/', block + BLOCK.length()) + 1;
    int file = text.indexOf('/', database) + 1;
    return new RelationFile(
        number(text, database, file - 1), number(text, file, text.indexOf(' ', file)));
  }

  /** Parses a path such as {@code base/5/16384}, which may also be in a tablespace. */
  static RelationFile file(String path) {
    int last = path.lastIndexOf('/');
    return new RelationFile(
        path.startsWith("global") ? 0 : number(path, path.lastIndexOf('/', last - 1) + 1, last),
        number(path, last + 1, path.length()));
  }

  /** Returns the word that follows the first word of the description. */
  String argument() {
    return text.substring(description).split(" ", 3)[1];
  }
}
