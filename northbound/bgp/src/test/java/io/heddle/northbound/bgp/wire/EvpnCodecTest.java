package io.heddle.northbound.bgp.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.heddle.model.bgp.EvpnNlri;
import io.heddle.model.bgp.Nlri;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.Prefix;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** The bytes follow the figures of RFC 7432 section 7 and RFC 9136 section 3.1. */
class EvpnCodecTest {
  private static final long RD = 0x0001_c000_0201_0064L;
  private static final String HEAD = "0001c00002010064 00000000000000000000 00000000";
  private static final Address MAC = Address.mac(0x0200_0000_0001L);

  @Test
  void readsAndWritesEachType() {
    assertBoth(
        "0221" + HEAD + "30 020000000001 00 000064",
        new EvpnNlri.Machine(RD, 0, MAC, Optional.empty(), 100, OptionalInt.empty()));
    assertBoth(
        "0228" + HEAD + "30 020000000001 20 0a000001 000064 ffffff",
        new EvpnNlri.Machine(
            RD, 0, MAC, AddressText.address("10.0.0.1"), 100, OptionalInt.of(0xffffff)));
    assertBoth(
        "0311 0001c00002010064 00000007 20 c0000201",
        new EvpnNlri.Floods(RD, 7, Address.ipv4(0xc0000201L)));
    assertBoth("0522" + HEAD + "18 0a000100 00000000 001388", network("10.0.1.0/24", false));
    assertBoth("053a" + HEAD + "10 fd00" + "0".repeat(60) + "001388", network("fd00::/16", false));
  }

  @Test
  void aNetworkWithAGatewayIsIndirect() {
    assertEquals(
        Optional.of(network("10.0.1.0/24", true)),
        read("0522" + HEAD + "18 0a000100 0a000001 001388"));
  }

  @Test
  void skipsRoutesOfOtherTypesAndWithInvalidFields() {
    for (var route :
        List.of(
            "0119" + HEAD + "000000",
            "0221" + HEAD + "2f 020000000001 00 000064",
            "0222" + HEAD + "30 020000000001 08 0a 000064",
            "0222" + HEAD + "30 020000000001 00 000064 00",
            "0300",
            "0522" + HEAD + "21 0a000100 00000000 001388",
            "0523" + HEAD + "18 0a000100 00000000 001388 00")) {
      assertEquals(Optional.empty(), read(route), route);
    }
    assertThrows(BufferUnderflowException.class, () -> read("0222" + HEAD));
  }

  private static Nlri network(String prefix, boolean indirect) {
    return new EvpnNlri.Network(RD, 0, Prefix.parseNetwork(prefix).orElseThrow(), 5000, indirect);
  }

  private static Optional<Nlri> read(String hex) {
    var in = ByteBuffer.wrap(HexFormat.of().parseHex(hex.replace(" ", "")));
    var read = EvpnCodec.INSTANCE.read(in);
    assertEquals(0, in.remaining(), hex);
    return read;
  }

  private static void assertBoth(String hex, Nlri route) {
    assertEquals(Optional.of(route), read(hex));
    var out = ByteBuffer.allocate(NlriCodec.LONGEST);
    EvpnCodec.INSTANCE.write(route, out);
    assertEquals(hex.replace(" ", ""), HexFormat.of().formatHex(Bytes.written(out)));
  }
}
