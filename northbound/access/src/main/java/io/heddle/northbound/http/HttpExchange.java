package io.heddle.northbound.http;

/**
 * The response to one request: either one reply, or pieces and their end. Any thread may use it.
 */
public interface HttpExchange {
  void reply(HttpReply reply);

  /** Sends the body as the next piece. Status and headers count for the first piece only. */
  void stream(HttpReply piece);

  void endStream();

  /** Whether the client has taken all pieces. */
  boolean isReady();

  /**
   * Sets the listeners, which must not block.
   *
   * @param ready runs when the client has taken all pieces
   * @param gone runs when the client has closed the connection
   */
  void listen(Runnable ready, Runnable gone);
}
