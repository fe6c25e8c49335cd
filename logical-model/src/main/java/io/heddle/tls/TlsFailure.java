package io.heddle.tls;

import java.nio.channels.ClosedChannelException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateExpiredException;
import javax.net.ssl.SSLException;

/** Explains failed TLS handshakes in log messages. */
public final class TlsFailure {
  private static final int DEPTH = 16;

  private TlsFailure() {}

  /**
   * Returns whether the other end does not speak TLS at all.
   *
   * <p>Netty's exception is recognised by its simple name, because shaded copies of Netty have
   * their own class.
   */
  private static boolean isPlain(Throwable cause) {
    return cause.getClass().getSimpleName().equals("NotSslRecordException");
  }

  /**
   * Returns whether a failure is due to the setup of TLS at either end, and not to a connection
   * that was slow or broke.
   */
  public static boolean isRefusal(Throwable failure) {
    var cause = failure;
    for (int depth = 0; cause != null && depth < DEPTH; depth++, cause = cause.getCause()) {
      if (cause instanceof SSLException
          && !cause.getClass().getSimpleName().equals("SslHandshakeTimeoutException")) {
        return true;
      }
    }
    return false;
  }

  /** Returns the reason of a failure, which may be wrapped in other exceptions. */
  public static String words(Throwable failure) {
    var cause = failure;
    for (int depth = 0; depth < DEPTH; depth++) {
      if (isPlain(cause)) {
        return "it does not use TLS, which this listener requires";
      }
      if (cause instanceof ClosedChannelException) {
        return "it closed the connection during the TLS handshake, because this end was too slow or it does not trust this end's certificate";
      }
      if (cause instanceof CertificateExpiredException) {
        return "its certificate has expired";
      }
      if (cause instanceof CertPathBuilderException) {
        return "its certificate is not signed by any of tls.authorities";
      }
      if (cause.getCause() == null) {
        break;
      }
      cause = cause.getCause();
    }
    var message =
        cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
    // A Java client presents no certificate if none is signed by an authority that the server
    // accepts.
    return message.startsWith("Empty client certificate")
        ? "it presents no certificate that is signed by any of tls.authorities"
        : "TLS failed: " + message;
  }
}
