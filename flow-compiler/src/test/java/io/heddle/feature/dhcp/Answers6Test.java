package io.heddle.feature.dhcp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.framework.packet.Datagram;
import io.heddle.model.Rotation;
import io.heddle.v1.DhcpOptions;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class Answers6Test {
  private static final HexFormat HEX = HexFormat.of();
  private static final byte[] MAC = {2, 0, 0, 0, 0, 1};
  private static final byte[] ADDRESS = HEX.parseHex("fd000000000000000000000000000009");
  private static final String CLIENT = "0001000a00030001020000000001";
  private static final String IA = "0003000c000000070000000000000000";
  private static final String SERVER = "0002000a000300010200000000ff";

  private static Settings6 settings(String... options) {
    var row = DhcpOptions.newBuilder().setCidr("fd00::/64");
    row.putOptions("server_id", "02:00:00:00:00:ff").putOptions("dns_server", "{fd00::1,fd00::2}");
    row.putOptions("domain_search", "a.org");
    for (int i = 0; i < options.length; i += 2) {
      row.putOptions(options[i], options[i + 1]);
    }
    var read = Settings6.of(row.build());
    assertEquals(List.of(), read.faults());
    return read.settings().orElseThrow();
  }

  private static String answer(Settings6 settings, int type, String options) {
    return answer(settings, HEX.parseHex("%02xabcdef%s".formatted(type, options)))
        .map(reply -> HEX.formatHex(reply.payload()))
        .orElse("");
  }

  private static Optional<Datagram> answer(Settings6 settings, byte[] payload) {
    var from = HEX.parseHex("fe80000000000000000000fffe000001");
    var question = new Datagram(MAC, new byte[6], from, new byte[16], 546, 547, payload);
    return Answers6.to(question, settings, Optional.of(ADDRESS));
  }

  private static final String INFORMATION =
      "00170020fd000000000000000000000000000001fd000000000000000000000000000002"
          + "001800070161036f726700";

  private static String lease() {
    return "00030028"
        + "00000007ffffffffffffffff"
        + "00050018"
        + HEX.formatHex(ADDRESS)
        + "f".repeat(16);
  }

  @Test
  void givesTheAddressOfThePort() {
    var settings = settings();
    var rest = "abcdef" + CLIENT + SERVER + lease() + INFORMATION;
    assertEquals("02" + rest, answer(settings, Message6.SOLICIT, CLIENT + IA));
    assertEquals("07" + rest, answer(settings, Message6.REQUEST, CLIENT + SERVER + IA));
    assertEquals("07" + rest, answer(settings, Message6.RENEW, CLIENT + SERVER + IA));
    assertEquals("07" + rest, answer(settings, Message6.REBIND, CLIENT + IA));
    var rapid = answer(settings, Message6.SOLICIT, CLIENT + IA + "000e0000");
    assertTrue(rapid.startsWith("07abcdef" + CLIENT + SERVER + "000e0000"), rapid);
  }

  @Test
  void leavesOtherServersAlone() {
    var other = SERVER.replace("ff", "fe");
    assertEquals("", answer(settings(), Message6.REQUEST, CLIENT + other + IA));
    assertEquals("", answer(settings(), Message6.SOLICIT, IA));
  }

  @Test
  void statelessClientsGetOnlyInformation() {
    var settings = settings("dhcpv6_stateless", "\"true\"");
    assertEquals(
        "07abcdef" + CLIENT + SERVER + INFORMATION,
        answer(settings, Message6.INFORMATION_REQUEST, CLIENT));
    var offer = answer(settings, Message6.SOLICIT, CLIENT + IA);
    assertTrue(offer.contains("000d"), offer);
    assertTrue(!offer.contains(HEX.formatHex(ADDRESS)), offer);
  }

  /** Options 39 (RFC 4704) and 59 (RFC 5970). The client leaves the update of DNS to the server. */
  @Test
  void givesNamesToTheClientAndItsBootFile() {
    var settings =
        settings(
            "fqdn", "vm.a.org", "bootfile_name", "http://x/y", "bootfile_name_alt", "tftp://x/z");
    var name = "0027000b" + "06" + "02766d0161036f726700";
    var wish = CLIENT + "0027000101";
    assertEquals(
        "07abcdef" + CLIENT + SERVER + INFORMATION + name + "003b000a" + text("tftp://x/z"),
        answer(settings, Message6.INFORMATION_REQUEST, wish));
    assertEquals(
        "07abcdef" + CLIENT + SERVER + INFORMATION + name + "003b000a" + text("http://x/y"),
        answer(settings, Message6.INFORMATION_REQUEST, wish + "000f0006000469505845"));
  }

  private static String text(String text) {
    return HEX.formatHex(text.getBytes(StandardCharsets.US_ASCII));
  }

  /** Some clients hide who they are until they need an address (RFC 7844 section 4.4). */
  @Test
  void givesInformationToAnonymousClients() {
    assertEquals(
        "07abcdef" + SERVER + INFORMATION, answer(settings(), Message6.INFORMATION_REQUEST, ""));
  }

  /** The port has got another address since the client's last message. */
  @Test
  void endsAddressesThatThePortNoLongerHas() {
    var old = HEX.formatHex(ADDRESS).replace("09", "08");
    var ia = "00030028" + "000000070000000000000000" + "00050018" + old + "f".repeat(16);
    for (int type : List.of(Message6.RENEW, Message6.REBIND)) {
      var reply = answer(settings(), type, CLIENT + ia);
      assertTrue(reply.contains(HEX.formatHex(ADDRESS) + "f".repeat(16)), reply);
      assertTrue(reply.contains(old + "0".repeat(16)), reply);
    }
    var offer = answer(settings(), Message6.SOLICIT, CLIENT + ia);
    assertTrue(!offer.contains(old), "an address that a new client would like: " + offer);
  }

  @Test
  void confirmsOnlyTheAddressOfThePort() {
    var inner = "00050018" + HEX.formatHex(ADDRESS) + "0".repeat(16);
    var mine = "00030028" + "000000070000000000000000" + inner;
    assertTrue(answer(settings(), Message6.CONFIRM, CLIENT + mine).contains("000d00020000"));
    var others = mine.replace("0000000009", "0000000008");
    assertTrue(answer(settings(), Message6.CONFIRM, CLIENT + others).contains("0004"));
    assertEquals("", answer(settings(), Message6.CONFIRM, CLIENT + IA), "there is none to confirm");
  }

  @Test
  void malformedQuestionsDoNoHarm() {
    var random = Rotation.random(7);
    var settings = settings("fqdn", "vm.a.org", "bootfile_name", "http://x/y");
    int answered = 0;
    for (int i = 0; i < 20_000; i++) {
      var payload = HEX.parseHex("%02xabcdef%s".formatted(1 + random.nextInt(11), CLIENT + IA));
      for (int j = random.nextInt(4); j > 0; j--) {
        payload[random.nextInt(payload.length)] = (byte) random.nextInt();
      }
      int cut = random.nextInt(2) * random.nextInt(payload.length);
      answered +=
          answer(settings, Arrays.copyOf(payload, payload.length - cut)).isPresent() ? 1 : 0;
    }
    assertTrue(answered > 1_000, answered + " answers");
  }
}
