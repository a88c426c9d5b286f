package dev.regent.node.addon.backup.find;

import dev.regent.protocol.values.Lsn;
import java.time.Instant;
import java.util.function.Consumer;

/**
 * One WAL record as {@code pg_waldump} 15 to 18 prints it. The fields are found without regular
 * expressions, because a search reads hundreds of millions of lines.
 *
 * @param transaction the transaction ID in the record's header; 0 if it has none
 * @param description the offset of the description in the text
 */
record DumpLine(String text, int transaction, Lsn position, int description) {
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
        Long.parseLong(text, high, slash, 16) << 32 | Long.parseLong(text, slash + 1, end, 16);
    return new DumpLine(
        text, transaction, new Lsn(position), text.indexOf(',', end + 1) + ", desc: ".length());
  }

  static int number(String text, int from, int until) {
    return Integer.parseUnsignedInt(text, from, until, 10);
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

  /** Returns the time of a commit or an abort, which must be printed in UTC. */
  Instant time() {
    int from = text.indexOf(' ', isEndOfPrepared() ? text.indexOf(':', description) : description);
    int until = text.indexOf(' ', text.indexOf(' ', from + 1) + 1);
    return Instant.parse(text.substring(from + 1, until).replace(' ', 'T') + "Z");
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
    return text.indexOf(BLOCK, description) >= 0;
  }

  boolean hasPageImage() {
    return text.indexOf(" FPW", description) >= 0;
  }

  /** Returns the file of the record's first block. */
  RelationFile file() {
    int database = text.indexOf('/', text.indexOf(BLOCK, description)) + 1;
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
