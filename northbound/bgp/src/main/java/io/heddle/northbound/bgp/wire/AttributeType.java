package io.heddle.northbound.bgp.wire;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The path attributes that Heddle knows, with their codes and flags. */
enum AttributeType {
  ORIGIN(1, AttributeType.TRANSITIVE),
  AS_PATH(2, AttributeType.TRANSITIVE),
  NEXT_HOP(3, AttributeType.TRANSITIVE),
  MULTI_EXIT_DISC(4, AttributeType.OPTIONAL),
  LOCAL_PREF(5, AttributeType.TRANSITIVE),
  ATOMIC_AGGREGATE(6, AttributeType.TRANSITIVE),
  COMMUNITIES(8, AttributeType.BOTH),
  ORIGINATOR_ID(9, AttributeType.OPTIONAL),
  CLUSTER_LIST(10, AttributeType.OPTIONAL),
  MP_REACH_NLRI(14, AttributeType.OPTIONAL),
  MP_UNREACH_NLRI(15, AttributeType.OPTIONAL),
  EXTENDED_COMMUNITIES(16, AttributeType.BOTH),
  AS4_PATH(17, AttributeType.BOTH),
  PMSI_TUNNEL(22, AttributeType.BOTH),
  LARGE_COMMUNITY(32, AttributeType.BOTH);

  static final int OPTIONAL = 0x80;
  static final int TRANSITIVE = 0x40;
  static final int BOTH = OPTIONAL | TRANSITIVE;

  /** The flag of a length of two bytes. */
  static final int EXTENDED = 0x10;

  private static final Map<Integer, AttributeType> BY_CODE =
      Arrays.stream(values()).collect(Collectors.toMap(type -> type.code, type -> type));

  private final int code;
  private final int flags;

  AttributeType(int code, int flags) {
    this.code = code;
    this.flags = flags;
  }

  static Optional<AttributeType> of(int code) {
    return Optional.ofNullable(BY_CODE.get(code));
  }

  boolean allows(int received) {
    return (received & BOTH) == flags;
  }

  /** Appends the attribute. */
  void write(byte[] value, ByteBuffer out) {
    if (value.length > 0xff) {
      out.put((byte) (flags | EXTENDED)).put((byte) code).putShort((short) value.length);
    } else {
      out.put((byte) flags).put((byte) code).put((byte) value.length);
    }
    out.put(value);
  }
}
