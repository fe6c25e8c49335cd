package io.heddle.northbound.bgp.wire;

/** A fault after which the session cannot continue. */
public final class MalformedException extends Exception {
  private final transient Message.Notification notification;

  public MalformedException(int code, int subcode, String message, byte... data) {
    super(message, null, false, false);
    this.notification = new Message.Notification(code, subcode, data);
  }

  /** A route cannot be read, so it cannot be treated as withdrawn (RFC 7606 section 5.3). */
  public static MalformedException ofNlri(String message) {
    return new MalformedException(Message.Notification.UPDATE, 10, message);
  }

  /** The message for the peer. */
  public Message.Notification notification() {
    return notification;
  }
}
