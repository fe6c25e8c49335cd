package io.heddle.northbound.raft.transport;

import java.net.ConnectException;

/**
 * A member runs, but its certificate or this member's is not accepted. The message has the cause.
 */
public final class RefusedHandshakeException extends ConnectException {
  private static final long serialVersionUID = 1;

  RefusedHandshakeException(String why) {
    super(why);
  }
}
