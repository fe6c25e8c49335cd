package io.heddle.model.schema;

/**
 * One reason why a transaction was rejected.
 *
 * @param operation the index of the operation in its transaction, or -1 for the transaction itself
 * @param row the kind and name of the row ("LogicalSwitchPort p1"), or empty
 * @param field the invalid field as a proto path ("addresses[1]"), or empty
 */
public record Violation(int operation, String row, String field, String message) {
  /** Maximum length of names and paths in characters. */
  private static final int LONGEST_NAME = 100;

  /** Maximum length of messages in characters. */
  private static final int LONGEST_MESSAGE = 400;

  /** Shortens the texts: they may quote client input that is as long as a whole transaction. */
  public Violation {
    row = shorten(row, LONGEST_NAME);
    field = shorten(field, LONGEST_NAME);
    message = shorten(message, LONGEST_MESSAGE);
  }

  private static String shorten(String text, int longest) {
    return text.length() > longest ? text.substring(0, longest) + "…" : text;
  }

  @Override
  public String toString() {
    var where = field.isEmpty() || row.isEmpty() ? row + field : row + " " + field;
    return where.isEmpty() ? message : where + ": " + message;
  }
}
