package io.heddle.feature.delegation;

import io.heddle.feature.dhcp.Message6;
import io.heddle.feature.dhcp.Message6.Option;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/** Answers of a DHCPv6 server, with the bytes of RFC 8415 section 21. */
final class Server {
  static final String ID = "0003000100005e0053fe";

  /** Renew after 900 s and rebind after 1,500 s. */
  static final String TIMES = "00000384000005dc";

  /** 2001:db8:77::/64, preferred for 3,000 s and valid for 4,000 s. */
  static final String PREFIX = "001a001900000bb800000fa04020010db8007700000000000000000000";

  static final String NO_BINDING = "000d00020003";

  private Server() {}

  /**
   * @param association the option IA_PD after its ID, in hexadecimal
   */
  static Message6 answer(Message6 to, String association) {
    var id = Arrays.copyOf(to.option(25).orElseThrow(), 4);
    return new Message6(
        to.type() == 1 ? 2 : 7,
        to.transaction(),
        List.of(
            new Option(1, to.option(1).orElseThrow()),
            new Option(2, HexFormat.of().parseHex(ID)),
            Option.of(25, id, HexFormat.of().parseHex(association))));
  }

  static String option(int code, Message6 message) {
    return message.option(code).map(HexFormat.of()::formatHex).orElse("");
  }
}
