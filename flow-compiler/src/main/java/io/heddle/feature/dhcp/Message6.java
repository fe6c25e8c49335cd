package io.heddle.feature.dhcp;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A message of DHCPv6 (RFC 8415 section 8).
 *
 * @param transaction 3 bytes
 */
public record Message6(int type, byte[] transaction, List<Option> options) {
  public static final int SOLICIT = 1;
  public static final int ADVERTISE = 2;
  public static final int REQUEST = 3;
  public static final int CONFIRM = 4;
  public static final int RENEW = 5;
  public static final int REBIND = 6;
  public static final int REPLY = 7;
  public static final int RELEASE = 8;
  public static final int DECLINE = 9;
  public static final int INFORMATION_REQUEST = 11;

  // Options that rows do not contain.
  public static final int CLIENT_ID = 1;
  public static final int SERVER_ID = 2;
  public static final int ADDRESSES = 3;
  public static final int ADDRESS = 5;
  public static final int ELAPSED_TIME = 8;
  public static final int STATUS = 13;
  public static final int RAPID_COMMIT = 14;
  public static final int USER_CLASS = 15;
  public static final int PREFIXES = 25;
  public static final int PREFIX = 26;

  private static final int HEADER = 4;

  /** An option with its data. */
  public record Option(int code, byte[] data) {
    /** Data that consists of parts. */
    public static Option of(int code, byte[]... parts) {
      int length = 0;
      for (var part : parts) {
        length += part.length;
      }
      var data = ByteBuffer.allocate(length);
      for (var part : parts) {
        data.put(part);
      }
      return new Option(code, data.array());
    }

    public byte[] bytes() {
      return ByteBuffer.allocate(HEADER + data.length)
          .putShort((short) code)
          .putShort((short) data.length)
          .put(data)
          .array();
    }
  }

  /** Reads a message; empty if it is malformed. */
  public static Optional<Message6> read(byte[] payload) {
    if (payload.length < HEADER) {
      return Optional.empty();
    }
    var in = ByteBuffer.wrap(payload);
    int type = in.get();
    var transaction = new byte[HEADER - 1];
    in.get(transaction);
    return options(in).map(options -> new Message6(type, transaction, options));
  }

  /** Reads options up to the end; empty if one is cut off. */
  public static Optional<List<Option>> options(ByteBuffer in) {
    var options = new ArrayList<Option>();
    while (in.hasRemaining()) {
      if (in.remaining() < HEADER) {
        return Optional.empty();
      }
      int code = in.getShort() & 0xffff;
      int length = in.getShort() & 0xffff;
      if (length > in.remaining()) {
        return Optional.empty();
      }
      var data = new byte[length];
      in.get(data);
      options.add(new Option(code, data));
    }
    return Optional.of(List.copyOf(options));
  }

  public Optional<byte[]> option(int code) {
    return options.stream().filter(o -> o.code() == code).map(Option::data).findFirst();
  }

  boolean ipxe() {
    return option(USER_CLASS)
        .filter(data -> new String(data, StandardCharsets.ISO_8859_1).contains("iPXE"))
        .isPresent();
  }

  public byte[] bytes() {
    return reply(type, options);
  }

  /** Builds a reply with the same transaction. */
  byte[] reply(int replyType, List<Option> with) {
    int length = HEADER + with.stream().mapToInt(o -> HEADER + o.data().length).sum();
    var out = ByteBuffer.allocate(length).put((byte) replyType).put(transaction);
    with.forEach(option -> out.put(option.bytes()));
    return out.array();
  }
}
