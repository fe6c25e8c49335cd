package io.heddle.feature.dhcp;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.feature.dhcp.Answers4.Answer;
import io.heddle.framework.packet.Datagram;
import io.heddle.model.Rotation;
import io.heddle.v1.DhcpOptions;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class Answers4Test {
  private static final byte[] MAC = {2, 0, 0, 0, 0, 1};
  private static final byte[] ADDRESS = {10, 0, 0, 9};
  private static final Map<String, String> REQUIRED =
      Map.of("server_id", "10.0.0.1", "server_mac", "02:00:00:00:00:ff", "lease_time", "600");

  private static OptionTexts.Result<Settings4> read(String... options) {
    var row = DhcpOptions.newBuilder().setCidr("10.0.0.0/24").putAllOptions(REQUIRED);
    for (int i = 0; i < options.length; i += 2) {
      row.putOptions(options[i], options[i + 1]);
    }
    return Settings4.of(row.build());
  }

  private static byte[] question(int type, String options) {
    var out = new ByteArrayOutputStream();
    out.writeBytes(HexFormat.of().parseHex("0101060011223344"));
    out.writeBytes(new byte[20]);
    out.writeBytes(MAC);
    out.writeBytes(new byte[202]);
    out.writeBytes(HexFormat.of().parseHex("638253633501%02x%sff".formatted(type, options)));
    return out.toByteArray();
  }

  private static Datagram sent(byte[] payload) {
    var all = new byte[] {-1, -1, -1, -1};
    return new Datagram(
        MAC, new byte[] {-1, -1, -1, -1, -1, -1}, new byte[4], all, 68, 67, payload);
  }

  /** The options of the answer by code, as hexadecimal digits. */
  private static Map<Integer, String> told(byte[] question, OptionTexts.Result<Settings4> read) {
    assertEquals(List.of(), read.faults());
    var answer =
        Answers4.to(sent(question), read.settings().orElseThrow(), ADDRESS, Optional.empty());
    var payload = answer.reply().orElseThrow().payload();
    payload[0] = 1;
    var told = new TreeMap<Integer, String>();
    Message4.read(payload)
        .orElseThrow()
        .options()
        .forEach((code, data) -> told.put(code, HexFormat.of().formatHex(data)));
    return told;
  }

  /** Option, value, code (RFC 2132 or ovn-nb(5)) and data of all options that clients get. */
  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '\'',
      delimiter = '|',
      textBlock =
          """
          netmask                   | 255.0.0.0                          |   1 | ff000000
          router                    | 10.0.0.1                           |   3 | 0a000001
          dns_server                | {10.0.0.2, 10.0.0.3}               |   6 | 0a0000020a000003
          log_server                | 10.0.0.2                           |   7 | 0a000002
          lpr_server                | 10.0.0.2                           |   9 | 0a000002
          hostname                  | "vm"                               |  12 | 766d
          domain_name               | "a.org"                            |  15 | 612e6f7267
          swap_server               | 10.0.0.2                           |  16 | 0a000002
          ip_forward_enable         | 1                                  |  19 | 01
          ip_forward_enable         | "1"                                |  19 | 01
          policy_filter             | {10.0.0.0, 255.0.0.0}              |  21 | 0a000000ff000000
          default_ttl               | 7                                  |  23 | 07
          mtu                       | 1442                               |  26 | 05a2
          broadcast_address         | 10.0.0.255                         |  28 | 0a0000ff
          router_discovery          | 0                                  |  31 | 00
          router_solicitation       | 10.0.0.2                           |  32 | 0a000002
          arp_cache_timeout         | 255                                |  35 | 000000ff
          ethernet_encap            | 1                                  |  36 | 01
          tcp_ttl                   | 64                                 |  37 | 40
          tcp_keepalive_interval    | 10                                 |  38 | 0000000a
          nis_server                | 10.0.0.2                           |  41 | 0a000002
          ntp_server                | {10.0.0.2,10.0.0.3}                |  42 | 0a0000020a000003
          netbios_name_server       | 10.0.0.2                           |  44 | 0a000002
          netbios_node_type         | 8                                  |  46 | 08
          netbios_node_type         | 0x8                                |  46 | 08
          lease_time                | 4294967295                         |  51 | ffffffff
          server_id                 | 10.0.0.1                           |  54 | 0a000001
          T1                        | 300                                |  58 | 0000012c
          T2                        | 400                                |  59 | 00000190
          tftp_server               | 10.0.0.3                           |  66 | 31302e302e302e33
          tftp_server               | "a.org"                            |  66 | 612e6f7267
          bootfile_name             | "pxe.0"                            |  67 | 7078652e30
          bootfile_name             | "x64\\\\w.com"                       |  67 | 7836345c772e636f6d
          bootfile_name             | "x64\\w.com"                        |  67 | 7836345c772e636f6d
          bootfile_name             | x64\\w.com                          |  67 | 7836345c772e636f6d
          bootfile_name_alt         | "pxe.0"                            |  67 | 7078652e30
          domain_search_list        | "a.org, b"                         | 119 | 0161036f726700016200
          classless_static_route    | {203.0.113.0/25,10.0.0.2, 0.0.0.0/0,10.0.0.1} | 121 | 19cb0071000a000002000a000001
          tftp_server_address       | {10.0.0.3,10.0.0.4}                | 150 | 0a0000030a000004
          path_prefix               | "/boot/"                           | 210 | 2f626f6f742f
          ms_classless_static_route | {10.1.0.0/16,10.0.0.2}             | 249 | 100a010a000002
          wpad                      | "http://p/"                        | 252 | 687474703a2f2f702f
          """)
  void optionsHaveTheirCodesAndTypes(String option, String value, int code, String data) {
    assertEquals(data, told(question(Message4.DISCOVER, ""), read(option, value)).get(code));
  }

  private static String text(String text) {
    return HexFormat.of().formatHex(text.getBytes(StandardCharsets.US_ASCII));
  }

  @Test
  void oneBadOptionCostsNoOther() {
    var read = read("mtu", "many", "router", "10.0.0.1", "colour", "red", "dns_server", "fd00::1");
    assertEquals(
        List.of(
            "options:colour is left out: it is not known for IPv4; remove it",
            "options:dns_server is left out: it contains \"fd00::1\", which is no IPv4 address;"
                + " set a valid value",
            "options:mtu is left out: it is not a number from 68 to 65535; set a valid value"),
        read.faults());
    assertTrue(read.settings().orElseThrow().options().containsKey(Options4.ROUTER));
  }

  /** Such names have another form in DNS (RFC 5891). */
  @Test
  void refusesDomainsBeyondAscii() {
    assertEquals(
        List.of(
            "options:domain_search_list is left out: it contains \"b\u00fccher.example\", which is no"
                + " domain name; set a valid value"),
        read("domain_search_list", "b\u00fccher.example").faults());
  }

  /** Linux accepts a smaller MTU, and then has no network. */
  @Test
  void refusesAnMtuThatIpv4CannotUse() {
    assertEquals(1, read("mtu", "67").faults().size());
    assertEquals("0044", told(question(Message4.DISCOVER, ""), read("mtu", "68")).get(26));
  }

  @Test
  void requiresAServer() {
    var row = DhcpOptions.newBuilder().setCidr("10.0.0.0/24").putOptions("router", "10.0.0.1");
    assertEquals(Optional.empty(), Settings4.of(row.build()).settings());
    assertFalse(Settings4.of(row.build()).faults().isEmpty());
  }

  @Test
  void bootProgramsGetTheirFile() {
    var both = read("bootfile_name", "menu.ipxe", "bootfile_name_alt", "undionly.kpxe");
    assertEquals(text("undionly.kpxe"), told(question(Message4.DISCOVER, ""), both).get(67));
    assertEquals(text("menu.ipxe"), told(question(Message4.DISCOVER, "af00"), both).get(67));
    var userClass = "4d04" + text("iPXE");
    assertEquals(text("menu.ipxe"), told(question(Message4.DISCOVER, userClass), both).get(67));
    var one = read("bootfile_name", "pxe.0", "next_server", "10.0.0.5");
    var answer =
        Answers4.to(
            sent(question(Message4.DISCOVER, "")),
            one.settings().orElseThrow(),
            ADDRESS,
            Optional.empty());
    var payload = answer.reply().orElseThrow().payload();
    assertArrayEquals(new byte[] {10, 0, 0, 5}, Arrays.copyOfRange(payload, 20, 24));
    assertEquals("pxe.0", new String(payload, 108, 5, StandardCharsets.US_ASCII));
  }

  @Test
  void longOptionsAreSplit() {
    var name = "a".repeat(300);
    assertEquals(
        text(name), told(question(Message4.DISCOVER, ""), read("bootfile_name", name)).get(67));
  }

  /** Changes valid questions at random: the answer is one, or silence, never a fault. */
  @Test
  void malformedQuestionsDoNoHarm() {
    var random = Rotation.random(7);
    var settings = read("router", "10.0.0.1").settings().orElseThrow();
    int answered = 0;
    for (int i = 0; i < 20_000; i++) {
      var payload = question(1 + random.nextInt(8), "32040a000009370301030f");
      for (int j = random.nextInt(4); j > 0; j--) {
        payload[random.nextInt(payload.length)] = (byte) random.nextInt();
      }
      var cut =
          Arrays.copyOf(
              payload, payload.length - random.nextInt(2) * random.nextInt(payload.length));
      var answer = Answers4.to(sent(cut), settings, ADDRESS, Optional.of("vm"));
      answered += answer.reply().isPresent() ? 1 : 0;
      assertTrue(answer.handled() || answer.equals(Answer.NOT_OURS));
    }
    assertTrue(answered > 1_000, answered + " answers");
  }
}
