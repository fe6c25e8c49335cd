package io.heddle.openflow.message;

import io.heddle.openflow.wire.ErrorNames;
import io.heddle.openflow.wire.OpenflowMessage;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * An error message (OpenFlow 1.3 section 7.4.4).
 *
 * @param experimenter experimenter that defines the error type; 0 for standard errors
 * @param data at least the first 64 bytes of the rejected message
 */
public record SwitchError(int xid, int type, int code, int experimenter, ByteBuffer data) {
  /** The codes of the ONF's bundle extension, which openflowjava's model of errors lacks. */
  private static final List<String> BUNDLE_CODES =
      List.of(
          ("UNKNOWN EPERM BAD_ID BUNDLE_EXIST BUNDLE_CLOSED OUT_OF_BUNDLES BAD_TYPE BAD_FLAGS"
                  + " MSG_BAD_LEN MSG_BAD_XID MSG_UNSUP MSG_CONFLICT MSG_TOO_MANY MSG_FAILED"
                  + " TIMEOUT BUNDLE_IN_PROGRESS")
              .split(" "));

  public static SwitchError of(OpenflowMessage message) {
    var body = message.body();
    int type = body.getShort() & 0xffff;
    int code = body.getShort() & 0xffff;
    int experimenter = type == Protocol.ERROR_EXPERIMENTER ? body.getInt() : 0;
    return new SwitchError(message.xid(), type, code, experimenter, body.slice());
  }

  public boolean is(int type, int code) {
    return this.type == type && this.code == code;
  }

  /** Whether the error concerns the bundle itself, not a message in it. */
  public boolean ofBundle() {
    return experimenter == Protocol.ONF;
  }

  /**
   * @param reason one of the bundle error codes in {@link Protocol}
   */
  public boolean ofBundle(int reason) {
    return ofBundle() && code == Protocol.ONF_BUNDLE_FAILED + reason;
  }

  /** Cookie of the rejected flow, if the data includes it. */
  public OptionalLong cookie() {
    if (data.remaining() < Protocol.HEADER) {
      return OptionalLong.empty();
    }
    int at =
        switch (data.get(1)) {
          case Protocol.EXPERIMENTER -> FlowBytes.BUNDLE_ADD + Protocol.HEADER;
          case Protocol.FLOW_MOD -> Protocol.HEADER;
          default -> data.remaining();
        };
    return data.remaining() < at + Long.BYTES
        ? OptionalLong.empty()
        : OptionalLong.of(data.getLong(at));
  }

  /** ID of the rejected meter, if the data includes it. */
  public OptionalInt meter() {
    int at = Protocol.HEADER + 4;
    return data.remaining() < at + Integer.BYTES || data.get(1) != Protocol.METER_MOD
        ? OptionalInt.empty()
        : OptionalInt.of(data.getInt(at));
  }

  /** The error's name in the standard, or its numbers. */
  @Override
  public String toString() {
    if (ofBundle() && code >= Protocol.ONF_BUNDLE_FAILED) {
      int reason = code - Protocol.ONF_BUNDLE_FAILED;
      return "BUNDLE_FAILED "
          + (reason < BUNDLE_CODES.size() ? BUNDLE_CODES.get(reason) : "code " + reason);
    }
    if (experimenter != 0) {
      return "experimenter 0x%08x error %d".formatted(experimenter, code);
    }
    return ErrorNames.of(type, code);
  }
}
