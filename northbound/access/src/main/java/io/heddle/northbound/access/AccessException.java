package io.heddle.northbound.access;

/** The file with the roles cannot be used. The message names the setting, the file and the line. */
public final class AccessException extends Exception {
  AccessException(String message) {
    super(message);
  }

  AccessException(String message, Throwable cause) {
    super(message, cause);
  }
}
