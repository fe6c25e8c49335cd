package io.heddle.model.net;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import inet.ipaddr.IPAddress;
import inet.ipaddr.IPAddressString;
import inet.ipaddr.mac.MACAddress;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The arithmetic of addresses and prefixes agrees with the IPAddress library. */
class AddressTest {
  private static final List<IPAddress> SAMPLES =
      Stream.of(
              """
              0.0.0.0 0.0.0.1 10.1.2.3 126.255.255.255 127.0.0.1 127.9.9.9 128.0.0.0 169.254.1.1
              223.255.255.255 224.0.0.1 239.1.2.3 240.0.0.0 255.0.255.0 255.255.255.0 255.255.255.255
              :: ::1 ::2 1::1 ::ffff:127.0.0.1 ::127.0.0.1 ::ffff:224.0.0.1 ::ffff:169.254.1.1 8000::
              2001:db8:1:2:8003:4:5:6 fe7f::1 fe80::1 febf::1 fec0::1 ff02::1 ff12::1 ff05::2 fe02::1
              ffff:ffff:ffff:ffff:: ffff:ffff:ffff:ffff:8000:: ffff:ffff:ffff:fffe:8000:: ::ffff:ffff
              ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff"""
                  .split("\\s+"))
          .map(text -> new IPAddressString(text).getAddress())
          .toList();

  @Test
  void kindsOfAddress() {
    for (var ip : SAMPLES) {
      var address = Address.of(ip);
      var text = ip.toCanonicalString();
      assertEquals(text, address.toString());
      assertEquals(ip.isZero(), address.isZero(), text);
      assertEquals(ip.isMax(), address.isAllOnes(), text);
      assertEquals(ip.isLoopback(), address.isLoopback(), text);
      assertEquals(ip.isMulticast(), address.isMulticast(), text);
      assertEquals(ip.isIPv6() && ip.isLinkLocal(), address.hasLinkScope(), text);
      assertEquals(
          Optional.ofNullable(ip.getBlockMaskPrefixLength(true)), address.maskLength(), text);
    }
    long mac = 0x0a12_3456_789aL;
    assertArrayEquals(
        new MACAddress(mac).toLinkLocalIPv6().getBytes(), Address.linkLocal(mac).bytes());
  }

  @Test
  void networksOfEachLength() {
    for (var ip : SAMPLES) {
      for (int length = 0; length <= ip.getBitCount(); length++) {
        var block = ip.toPrefixBlock(length);
        var prefix = Prefix.of(ip + "/" + length);
        assertEquals(Address.of(block.getLower()), prefix.network());
        assertEquals(Address.of(block.getUpper()), prefix.last());
        for (var other : SAMPLES) {
          assertEquals(block.contains(other), prefix.contains(Address.of(other)));
        }
      }
    }
  }

  @Test
  void onlyNetworksLoseHostBitsAndAllowLeadingZeros() {
    assertEquals("10.1.2.3/8", Prefix.of("10.1.2.3/8").toString());
    assertNotEquals(Prefix.of("10.0.0.0/8"), Prefix.of("10.1.2.3/8"));
    assertEquals(Optional.empty(), Prefix.parse("10.1.2.3/08"));
    assertEquals(Optional.of(Prefix.of("10.0.0.0/8")), Prefix.parseNetwork("10.1.2.3/008"));
    for (var length : List.of("", "33", "+8", "-0", " 8", "0008", "٨")) {
      assertEquals(Optional.empty(), Prefix.parse("10.1.2.3/" + length), length);
      assertEquals(Optional.empty(), Prefix.parseNetwork("10.1.2.3/" + length), length);
    }
  }
}
