package io.heddle.northbound.bgp.wire;

import io.heddle.model.bgp.AddressFamily;
import io.heddle.model.bgp.Nlri;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A BGP message (RFC 4271 section 4). */
public sealed interface Message {
  /** The first message of a session. */
  record Open(long as, int holdTime, int identifier, Capabilities capabilities)
      implements Message {}

  /**
   * Routes that have changed.
   *
   * @param fault why routes that the message announced are among the withdrawn ones (RFC 7606)
   */
  record Update(List<Entry> withdrawn, List<Reach> reached, Optional<String> fault)
      implements Message {}

  /** Routes with the same attributes. */
  record Reach(Path path, List<Entry> entries) {}

  /**
   * One route in an update.
   *
   * @param pathId 0 without ADD-PATH (RFC 7911)
   */
  record Entry(Nlri nlri, int pathId) {}

  /** The sender has sent all its routes of a family (RFC 4724 section 2). */
  record EndOfRib(AddressFamily family) implements Message {}

  record Keepalive() implements Message {}

  /** Asks for all routes of a family again (RFC 2918). */
  record Refresh(AddressFamily family) implements Message {}

  /** A valid message about a family that the session does not have. */
  record Ignored() implements Message {}

  /** Ends the session. */
  record Notification(int code, int subcode, byte[] data) implements Message {
    public static final int HEADER = 1;
    public static final int OPEN = 2;
    public static final int UPDATE = 3;
    public static final int HOLD_TIMER = 4;
    public static final int STATE = 5;
    public static final int CEASE = 6;

    private static final List<String> CODES =
        List.of(
            "message header error",
            "OPEN message error",
            "UPDATE message error",
            "hold timer expired",
            "finite state machine error",
            "cease");

    private static final Map<String, String> SUBCODES =
        Map.ofEntries(
            Map.entry("2/1", "unsupported version"),
            Map.entry("2/2", "bad peer AS"),
            Map.entry("2/3", "bad BGP identifier"),
            Map.entry("2/6", "unacceptable hold time"),
            Map.entry("2/7", "unsupported capability"),
            Map.entry("2/11", "role mismatch"),
            Map.entry("3/8", "invalid next hop"),
            Map.entry("3/11", "malformed AS path"),
            Map.entry("6/1", "maximum number of prefixes reached"),
            Map.entry("6/2", "administrative shutdown"),
            Map.entry("6/3", "peer de-configured"),
            Map.entry("6/4", "administrative reset"),
            Map.entry("6/5", "connection rejected"),
            Map.entry("6/6", "other configuration change"),
            Map.entry("6/7", "connection collision"),
            Map.entry("6/8", "out of resources"),
            Map.entry("6/9", "hard reset"),
            Map.entry("6/10", "BFD down"));

    public Notification(int code, int subcode) {
      this(code, subcode, new byte[0]);
    }

    /** Such as "2/2". */
    public String numbers() {
      return code + "/" + subcode;
    }

    /** Such as "bad peer AS (2/2)". */
    @Override
    public String toString() {
      var general = code >= 1 && code <= CODES.size() ? CODES.get(code - 1) : "unknown error";
      return SUBCODES.getOrDefault(numbers(), general) + " (" + numbers() + ")" + details();
    }

    /** The peer's limit (RFC 4486 section 4), or the words of its operator (RFC 9003). */
    private String details() {
      if (code == CEASE && subcode == 1 && data.length == 7) {
        return ", with a limit of " + Integer.toUnsignedString(ByteBuffer.wrap(data).getInt(3));
      }
      int length = data.length == 0 ? 0 : data[0] & 0xff;
      if (code != CEASE || (subcode != 2 && subcode != 4) || length == 0 || length >= data.length) {
        return "";
      }
      var words = new String(data, 1, length, StandardCharsets.UTF_8);
      return ", with the message \"" + words.replaceAll("[\\p{C}\\p{Zl}\\p{Zp}]", " ") + "\"";
    }
  }
}
