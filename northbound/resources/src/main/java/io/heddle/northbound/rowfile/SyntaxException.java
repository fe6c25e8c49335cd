package io.heddle.northbound.rowfile;

/** A file has a syntax error or exceeds a limit. */
class SyntaxException extends Exception {
  private static final long serialVersionUID = 1;

  /**
   * @param line from 1
   */
  SyntaxException(int line, String fault) {
    super("line " + line + ": " + fault);
  }

  /** An error that the file has both as JSON and as YAML. */
  static final class InAnyFormat extends SyntaxException {
    private static final long serialVersionUID = 1;

    InAnyFormat(int line, String fault) {
      super(line, fault);
    }
  }
}
