package io.heddle.northbound.bgp.wire;

import io.heddle.model.bgp.AddressFamily;
import io.heddle.northbound.bgp.wire.Message.Notification;
import java.nio.ByteBuffer;

/** Reads and writes whole messages. {@link UpdateWriter} writes updates. */
public final class Messages {
  /** Bytes before the body of a message. */
  public static final int HEADER = 19;

  static final int LONGEST = 4096;
  static final int UPDATE = 2;

  private static final int MARKER = 16;
  private static final int OPEN = 1;
  private static final int NOTIFICATION = 3;
  private static final int KEEPALIVE = 4;
  private static final int REFRESH = 5;

  private Messages() {}

  /** Returns the length of the message whose {@link #HEADER} is next, and consumes nothing. */
  public static int length(ByteBuffer in) throws MalformedException {
    int at = in.position();
    if (in.getLong(at) != -1 || in.getLong(at + Long.BYTES) != -1) {
      throw new MalformedException(Notification.HEADER, 1, "a message lacks BGP's marker");
    }
    int length = Short.toUnsignedInt(in.getShort(at + MARKER));
    if (length < HEADER || length > LONGEST) {
      throw badLength(length);
    }
    return length;
  }

  /** Reads a message whose {@link #length} is known to be there. */
  public static Message read(ByteBuffer in, Encoding encoding) throws MalformedException {
    int length = length(in);
    var body = Bytes.take(in, length).position(HEADER - 1);
    int type = Bytes.u8(body);
    int least =
        switch (type) {
          case OPEN -> 10;
          case UPDATE, REFRESH -> 4;
          case NOTIFICATION -> 2;
          case KEEPALIVE -> 0;
          default ->
              throw new MalformedException(
                  Notification.HEADER, 3, "a message has the type " + type, (byte) type);
        };
    if (body.remaining() < least || (type == KEEPALIVE && body.hasRemaining())) {
      throw badLength(length);
    }
    return switch (type) {
      case OPEN -> OpenCodec.read(body);
      case UPDATE -> new UpdateReader(encoding).read(body);
      case NOTIFICATION -> readNotification(body);
      case REFRESH -> refresh(body, encoding);
      default -> new Message.Keepalive();
    };
  }

  public static byte[] open(Message.Open open) {
    return frame(OPEN, OpenCodec.write(open));
  }

  public static byte[] keepalive() {
    return frame(KEEPALIVE, new byte[0]);
  }

  public static byte[] notification(Notification notification) {
    var body = ByteBuffer.allocate(2 + notification.data().length);
    body.put((byte) notification.code()).put((byte) notification.subcode());
    return frame(NOTIFICATION, body.put(notification.data()).array());
  }

  public static byte[] refresh(AddressFamily family) {
    var body = ByteBuffer.allocate(4).putShort((short) family.afi());
    return frame(REFRESH, body.putShort((short) family.safi()).array());
  }

  static byte[] frame(int type, byte[] body) {
    var out = ByteBuffer.allocate(HEADER + body.length).putLong(-1).putLong(-1);
    return out.putShort((short) out.capacity()).put((byte) type).put(body).array();
  }

  private static Message refresh(ByteBuffer body, Encoding encoding) {
    int afi = Bytes.u16(body);
    boolean request = Bytes.u8(body) == 0;
    return AddressFamily.of(afi, Bytes.u8(body))
        .filter(family -> request && encoding.families().contains(family))
        .<Message>map(Message.Refresh::new)
        .orElseGet(Message.Ignored::new);
  }

  private static MalformedException badLength(int length) {
    return new MalformedException(
        Notification.HEADER,
        2,
        "a message has the length " + length,
        (byte) (length >> 8),
        (byte) length);
  }

  private static Notification readNotification(ByteBuffer body) {
    int code = Bytes.u8(body);
    int subcode = Bytes.u8(body);
    var data = new byte[body.remaining()];
    body.get(data);
    return new Notification(code, subcode, data);
  }
}
