package io.heddle.northbound.http;

import io.heddle.tls.Tls;
import java.time.Duration;

/** Limits of each HTTP endpoint. */
public final class HttpLimits {
  /** Open connections. */
  public static final int CONNECTIONS = 256;

  /** Time for a new client to complete TLS and to send its request. */
  public static final Duration REQUEST_TIME = Tls.HANDSHAKE;

  /** Time that a request waits for a thread. After it, Prometheus has given up. */
  public static final Duration QUEUE_TIME = Duration.ofSeconds(10);

  /** Time for a client to take a response. */
  public static final Duration RESPONSE_TIME = Duration.ofMinutes(1);

  /** Time from a response to the next request on its connection. */
  public static final Duration IDLE = Duration.ofSeconds(30);

  /** Size of a request's first line, and of its headers. */
  public static final int HEAD_BYTES = 64 << 10;

  /** Size of the responses that clients have not taken yet, without the newest one. */
  public static final int UNSENT_BYTES = 64 << 20;

  /** Size of the body of a call of the API. */
  public static final int BODY_BYTES = 16 << 20;

  /** Size of the body of a client without a role. Such a body is always accepted. */
  public static final int SMALL_BODY_BYTES = 16 << 10;

  /** Size of the bodies of all requests that are not answered yet. */
  public static final int UNANSWERED_BYTES = 64 << 20;

  private HttpLimits() {}
}
