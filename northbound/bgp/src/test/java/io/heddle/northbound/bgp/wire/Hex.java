package io.heddle.northbound.bgp.wire;

import java.util.HexFormat;

/** Messages in hexadecimal digits, written from the RFCs. Spaces are ignored. */
public final class Hex {
  /** ORIGIN IGP, an AS_PATH of 65001 in four bytes, and NEXT_HOP 198.51.100.254. */
  public static final String USUAL = "40 01 01 00  40 02 06 02 01 0000fde9  40 03 04 c63364fe";

  private Hex() {}

  public static byte[] bytes(String hex) {
    return HexFormat.of().parseHex(hex.replace(" ", ""));
  }

  public static String message(int type, String body) {
    return "ff".repeat(16)
        + "%04x%02x".formatted(19 + bytes(body).length, type)
        + body.replace(" ", "");
  }

  public static String update(String withdrawn, String attributes, String routes) {
    return message(
        2,
        "%04x %s %04x %s %s"
            .formatted(
                bytes(withdrawn).length, withdrawn, bytes(attributes).length, attributes, routes));
  }

  /** That of 192.0.2.254 in AS 65001. */
  public static String open(int holdTime, String capabilities) {
    int length = bytes(capabilities).length;
    return message(
        1,
        "04 fde9 %04x c00002fe %02x 02 %02x %s"
            .formatted(holdTime, length + 2, length, capabilities));
  }
}
