package io.heddle.northbound.bgp;

/**
 * The cause of a missing session. Peers name it once and then refuse connections, so the failures
 * of later attempts do not replace it.
 */
final class SessionFaults {
  private SessionFault cause = SessionFault.NONE;
  private SessionFault attempt = SessionFault.NONE;

  /**
   * Returns whether the fault is worth logging.
   *
   * @param ofSession whether it has ended a session, and not only an attempt
   */
  boolean add(SessionFault fault, boolean ofSession) {
    boolean news = ofSession || !(fault.equals(cause) || fault.equals(attempt));
    if (ofSession || fault.telling()) {
      cause = fault;
      attempt = SessionFault.NONE;
    } else {
      attempt = fault;
    }
    return news;
  }

  /** Keeps only the cause, as the last error. */
  void established() {
    attempt = SessionFault.NONE;
  }

  void clear() {
    cause = SessionFault.NONE;
    attempt = SessionFault.NONE;
  }

  /** The cause, followed by the failure of the last attempt. */
  SessionFault summary() {
    if (attempt.equals(SessionFault.NONE) || attempt.equals(cause)) {
      return cause;
    }
    return cause.equals(SessionFault.NONE)
        ? attempt
        : new SessionFault(
            cause.text() + ", and since then: " + attempt.text(),
            (cause.telling() ? cause : attempt).advice(),
            cause.notified(),
            cause.telling());
  }
}
