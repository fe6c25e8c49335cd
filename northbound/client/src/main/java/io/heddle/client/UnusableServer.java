package io.heddle.client;

import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import java.util.stream.Stream;

/** A server cannot be used. The message names the cause and the remedy. */
public final class UnusableServer extends StatusRuntimeException {
  private static final long serialVersionUID = 1;
  private static final String TLS_OPTIONS = "--ca, --certificate and --key";

  private static final String PORT = "the port of its API (grpc.port)";

  /** Part of gRPC's error message if the server replies with a TLS alert record (RFC 8446, 5.1). */
  private static final String TLS_ALERT = "first 5 bytes: 1503";

  private final boolean silent;

  private UnusableServer(String sentence, boolean silent) {
    super(Status.UNAVAILABLE.withDescription(sentence));
    this.silent = silent;
  }

  static UnusableServer silence(String server) {
    return new UnusableServer(server + " does not answer", true);
  }

  public boolean isSilence() {
    return silent;
  }

  /**
   * Returns a failure that names the server's fault if it is known, and otherwise the original one.
   *
   * @param encrypted whether the client uses TLS
   */
  public static StatusRuntimeException of(
      StatusRuntimeException failure, String server, boolean encrypted) {
    var description = String.valueOf(failure.getStatus().getDescription());
    if (has(failure, cause -> cause.getClass().getSimpleName().equals("NotSslRecordException"))) {
      return new UnusableServer(server + " does not speak TLS; leave out " + TLS_OPTIONS, false);
    }
    if (has(failure, cause -> String.valueOf(cause.getMessage()).contains(TLS_ALERT))) {
      return new UnusableServer(server + " expects TLS; give " + TLS_OPTIONS, false);
    }
    if (description.equals("http2 exception")) {
      return new UnusableServer(server + " does not speak gRPC; give " + PORT, false);
    }
    if (!encrypted
        && failure.getStatus().getCode() == Code.UNAVAILABLE
        && description.startsWith("Network closed")) {
      return new UnusableServer(
          "%s closed the connection; if it expects TLS, give %s, and otherwise %s"
              .formatted(server, TLS_OPTIONS, PORT),
          false);
    }
    return failure;
  }

  private static boolean has(Throwable failure, java.util.function.Predicate<Throwable> wanted) {
    return Stream.iterate(failure, cause -> cause != null, Throwable::getCause).anyMatch(wanted);
  }
}
