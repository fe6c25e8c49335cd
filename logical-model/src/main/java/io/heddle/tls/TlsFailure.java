package io.heddle.tls;

import java.nio.channels.ClosedChannelException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.PKIXReason;
import javax.net.ssl.SSLException;

/** Explains failed TLS handshakes in log messages. */
public final class TlsFailure {
  private static final int DEPTH = 16;

  private static final String ALERT = "Received fatal alert: ";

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

  /** Netty reports a connection that never became active as a failed handshake. */
  private static boolean isClosed(Throwable cause) {
    return cause instanceof ClosedChannelException
        || "SslHandler removed before handshake completed".equals(cause.getMessage());
  }

  /**
   * Returns whether a failure is due to the setup of TLS at either end, and not to a connection
   * that was slow or broke.
   */
  public static boolean isRefusal(Throwable failure) {
    var cause = failure;
    for (int depth = 0; cause != null && depth < DEPTH; depth++, cause = cause.getCause()) {
      if (cause instanceof SSLException
          && !isClosed(cause)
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
      if (isClosed(cause)) {
        return "it closed the connection during the TLS handshake, because this end was too slow or it does not trust this end's certificate";
      }
      if (cause instanceof CertificateExpiredException) {
        return "its certificate has expired; renew it, or compare the clocks of both ends";
      }
      if (cause instanceof CertificateNotYetValidException) {
        return "its certificate is not valid yet; compare the clocks of both ends";
      }
      if (cause instanceof Authorities.InvalidException) {
        return cause.getMessage();
      }
      if (cause instanceof CertPathBuilderException || hasOtherSigner(cause)) {
        return "its certificate is not signed by any of tls.authorities";
      }
      if (cause.getCause() == null) {
        break;
      }
      cause = cause.getCause();
    }
    var message =
        cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
    if (message.endsWith(ALERT + "certificate_expired")) {
      return "it refuses this end's certificate, because that or its authority has expired; renew it, or compare the clocks of both ends";
    }
    if (message.matches(".*" + ALERT + "(unknown_ca|certificate_unknown|bad_certificate)")) {
      return "it refuses this end's certificate; check that it trusts the authority, and that neither has expired";
    }
    // A Java client presents no certificate if none is signed by an authority that the server
    // accepts.
    return message.startsWith("Empty client certificate")
        ? "it presents no certificate that is signed by any of tls.authorities"
        : "TLS failed: " + message;
  }

  /**
   * Adds general advice to a reason, unless the reason has its own. The general one may blame the
   * wrong end.
   */
  public static String advised(String reason, String advice) {
    return reason.contains("; ") ? reason : reason + "; " + advice;
  }

  /** A new authority often has the name of the old one, and differs only in its key. */
  private static boolean hasOtherSigner(Throwable cause) {
    return cause instanceof CertPathValidatorException invalid
        && (invalid.getReason() == PKIXReason.NO_TRUST_ANCHOR
            || invalid.getReason() == CertPathValidatorException.BasicReason.INVALID_SIGNATURE);
  }
}
