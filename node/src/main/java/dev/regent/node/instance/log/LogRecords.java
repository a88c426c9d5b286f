package dev.regent.node.instance.log;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.function.Consumer;

/**
 * Converts a log file in plain, CSV or JSON format to lines in the format of PostgreSQL's stderr
 * log. Long fields are truncated. Text that a client supplies cannot start a new record.
 */
public final class LogRecords {
  private static final int MAX_LENGTH = 4096;
  private static final int LONGEST_JSON = 1 << 20;
  private static final char SEPARATOR = '\u001f';

  /** Positions of fields in a CSV record. */
  private static final int PROCESS = 3;

  private static final int SEVERITY = 11;
  private static final int MESSAGE = 13;
  private static final int BACKEND = 23;

  private static final ObjectMapper JSON = new ObjectMapper();

  private final boolean csv;
  private final boolean json;
  private final Consumer<String> reader;
  private final StringBuilder record = new StringBuilder();
  private int length;
  private boolean quoted;

  /**
   * Creates a parser for one file.
   *
   * @param file the file name, whose extension determines the format
   */
  public LogRecords(String file, Consumer<String> reader) {
    this.csv = file.endsWith(".csv");
    this.json = file.endsWith(".json");
    this.reader = reader;
  }

  /** Reads the next part of the file, which may end anywhere. */
  public void add(String text) {
    for (int i = 0; i < text.length(); i++) {
      char each = text.charAt(i);
      if (csv && each == '"') {
        quoted = !quoted;
      } else if (each == '\n' && !quoted) {
        end();
      } else if (csv && each == ',' && !quoted) {
        record.append(SEPARATOR);
        length = 0;
      } else if (length++ < (json ? LONGEST_JSON : MAX_LENGTH)) {
        record.append(each == '\n' ? ' ' : each);
      }
    }
  }

  private void end() {
    String whole = record.toString();
    record.setLength(0);
    length = 0;
    if (csv) {
      String[] fields = whole.split(Character.toString(SEPARATOR), -1);
      if (fields.length > BACKEND) {
        tell(fields[PROCESS], fields[BACKEND], fields[SEVERITY], fields[MESSAGE]);
      }
    } else if (json) {
      if (!whole.startsWith("{") || !whole.endsWith("}")) {
        return; // An exception for each such line would be expensive.
      }
      try {
        JsonNode fields = JSON.readTree(whole);
        tell(
            fields.path("pid").asText(),
            fields.path("backend_type").asText(),
            fields.path("error_severity").asText(),
            fields.path("message").asText());
      } catch (JsonProcessingException e) {
        // The record is incomplete.
      }
    } else {
      reader.accept(whole);
    }
  }

  private void tell(String process, String backend, String severity, String message) {
    reader.accept(
        "[%s] %s %s:  %s".formatted(process, backend, severity, message.replace('\n', ' ')));
  }
}
