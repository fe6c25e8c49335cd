package io.heddle.northbound.ovsdb;

import io.heddle.northbound.access.EndpointClient;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;

/** The client at the other end of a connection. Tasks run on the connection's thread. */
interface OvsdbClient extends Executor {
  /** The client's identity. Called only after the client has sent a request. */
  EndpointClient endpointClient();

  /** Whether the send buffer has room for more. */
  boolean isReady();

  void send(byte[] bytes);

  /** Writes all sent bytes to the socket. */
  void flush();

  /** Starts or stops reading further requests from the client. */
  void reading(boolean wanted);

  void close(String why);

  /**
   * Runs the task on the connection's thread after the delay. A cancelled task is removed at once.
   */
  Future<?> runAfter(long milliseconds, Runnable task);
}
