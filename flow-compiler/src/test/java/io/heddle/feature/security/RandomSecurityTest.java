package io.heddle.feature.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.Depth;
import io.heddle.model.MemoryStore;
import io.heddle.model.Rotation;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.Prefix;
import io.heddle.packets.TestScene;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Random port security and random frames. The flows accept the same frames as a second description
 * of the rules, which considers each element by itself.
 */
class RandomSecurityTest {
  private static final int ROUNDS = Depth.choose(20, 80);
  private static final int FRAMES = 25;

  private static final String OTHER = "0a:00:00:00:00:02";
  private static final String VIRTUAL_4 = "00:00:5e:00:01:07";
  private static final String VIRTUAL_6 = "00:00:5e:00:02:07";
  private static final List<String> OWN = List.of("0a:00:00:00:00:01", "0a:00:00:00:00:03");
  private static final List<String> MACS =
      Stream.concat(OWN.stream(), Stream.of(VIRTUAL_4, VIRTUAL_6)).toList();

  private static final List<String> NETWORKS =
      List.of("10.0.0.1", "10.0.0.9/24", "10.0.1.0/24", "0.0.0.0/0", "fd00::1", "fd00:1::/64");
  private static final List<String> IPV4 =
      List.of("10.0.0.1", "10.0.0.9", "10.0.0.255", "10.0.1.5", "0.0.0.0");
  private static final List<String> IPV6 =
      List.of("fd00::1", "fd00::9", "fd00:1::5", "fe80::9", "::");

  /** What an element permits for one MAC address. */
  private record Permit(String mac, List<String> networks) {
    boolean any() {
      return networks.isEmpty();
    }

    boolean uses(boolean ipv6) {
      return any() || networks.stream().anyMatch(network -> network.contains(":") == ipv6);
    }

    /** Whether it permits an address, for a VM whose link-local address comes from that MAC. */
    boolean has(String ip, String linkLocalOf) {
      boolean local = ip.equals(linkLocal(linkLocalOf)) && uses(true);
      return any() || local || networks.stream().anyMatch(network -> contains(network, ip));
    }
  }

  /** One element of port_security. */
  private record Element(boolean vrrp, String mac, List<String> networks) {
    String text() {
      return (vrrp ? "VRRPv3 " : "") + String.join(" ", mac, String.join(" ", networks));
    }

    /** MAC addresses that the VM uses as its own, and announces. */
    List<Permit> permits() {
      if (!vrrp) {
        return List.of(new Permit(mac, networks));
      }
      return Stream.of(VIRTUAL_4, VIRTUAL_6)
          .map(virtual -> new Permit(virtual, some(virtual.equals(VIRTUAL_6))))
          .filter(permit -> networks.isEmpty() || !permit.any())
          .toList();
    }

    private List<String> some(boolean ipv6) {
      return networks.stream().filter(network -> network.contains(":") == ipv6).toList();
    }

    /** Whether the VM may announce an address of this element in frames from a MAC address. */
    boolean announces(String source, String announced, boolean ipv6, String ip) {
      return permits().stream()
          .filter(
              permit -> permit.uses(ipv6) && (source.equals(permit.mac()) || source.equals(mac)))
          .filter(permit -> !vrrp || permit.mac().equals(ipv6 ? VIRTUAL_6 : VIRTUAL_4))
          .filter(permit -> announced.isEmpty() || announced.equals(permit.mac()))
          .anyMatch(permit -> ip.isEmpty() || permit.has(ip, source));
    }
  }

  private static String linkLocal(String mac) {
    return Address.eui64(0xfe80_0000_0000_0000L, AddressText.mac(mac).orElseThrow()).toString();
  }

  private static boolean contains(String network, String ip) {
    var prefix = Prefix.of(network);
    var address = Prefix.of(ip).address();
    return prefix.network().equals(prefix.address())
        ? prefix.contains(address)
        : prefix.address().equals(address);
  }

  private final Random random = Rotation.random(7);
  private final TestScene scene = new TestScene(new MemoryStore(), TestScene.Witness.NOBODY);
  private int accepted;
  private int refused;

  private <T> T any(List<T> list) {
    return list.get(random.nextInt(list.size()));
  }

  private Element element() {
    var networks = new ArrayList<String>();
    for (int i = random.nextInt(3); i > 0; i--) {
      networks.add(any(NETWORKS));
    }
    boolean vrrp = random.nextInt(3) == 0;
    return new Element(vrrp, any(vrrp ? OWN : MACS), networks);
  }

  @Test
  void flowsAcceptWhatTheElementsPermit() {
    for (var command :
        List.of(
            "host hv1 geneve 192.0.2.1",
            "switch s1",
            "port p1 on s1 at hv1 addresses \"unknown\"",
            "port p2 on s1 at hv1 addresses \"" + OTHER + "\"")) {
      scene.perform(command);
    }
    for (int round = 0; round < ROUNDS; round++) {
      var elements = Stream.generate(this::element).limit(1 + random.nextInt(3)).toList();
      var command = new StringBuilder("set LogicalSwitchPort p1");
      elements.forEach(e -> command.append(" \"port_security=").append(e.text()).append('"'));
      scene.perform(command.toString());
      for (int frame = 0; frame < FRAMES; frame++) {
        if (random.nextBoolean()) {
          packet(elements);
        } else if (random.nextBoolean()) {
          announcement(elements);
        } else {
          received(elements);
        }
      }
    }
    int few = ROUNDS * FRAMES * 3 / 20;
    assertTrue(accepted > few && refused > few, accepted + " accepted, " + refused + " refused");
  }

  private void check(
      List<Element> elements, boolean permitted, String from, String to, String frame) {
    var result = scene.perform("send " + from + " " + frame);
    boolean delivered = result.stream().anyMatch(line -> line.startsWith("hv1 " + to + ":"));
    assertEquals(permitted, delivered, () -> elements + " " + from + ": " + frame + " " + result);
    accepted += permitted ? 1 : 0;
    refused += permitted ? 0 : 1;
  }

  private static Stream<Permit> permits(List<Element> elements, String mac) {
    return elements.stream().flatMap(e -> e.permits().stream()).filter(p -> p.mac().equals(mac));
  }

  private void packet(List<Element> elements) {
    var mac = any(MACS);
    boolean ipv6 = random.nextBoolean();
    var ip = random.nextInt(4) == 0 && ipv6 ? linkLocal(mac) : any(ipv6 ? IPV6 : IPV4);
    boolean permitted = permits(elements, mac).anyMatch(p -> p.uses(ipv6) && p.has(ip, mac));
    var to = ipv6 ? " ip6 " + ip + " > fd00::2" : " ip " + ip + " > 10.0.0.2";
    check(elements, permitted, "p1", "p2", "eth " + mac + " > " + OTHER + to + " udp 1 > 2");
  }

  private void announcement(List<Element> elements) {
    var mac = any(MACS);
    var announced = any(MACS);
    if (random.nextBoolean()) {
      var ip = any(IPV4);
      boolean permitted = elements.stream().anyMatch(e -> e.announces(mac, announced, false, ip));
      var arp = " > broadcast arp request who-has 10.0.0.77 tell " + ip + " sha " + announced;
      check(elements, permitted, "p1", "p2", "eth " + mac + arp);
      return;
    }
    var ip = random.nextInt(4) == 0 ? linkLocal(mac) : any(IPV6);
    boolean sends =
        permits(elements, mac).anyMatch(p -> p.uses(true) && p.has(linkLocal(mac), mac));
    boolean bare = random.nextInt(3) == 0;
    boolean permitted =
        sends && elements.stream().anyMatch(e -> e.announces(mac, bare ? "" : announced, true, ip));
    var option = bare ? "" : " data 0201" + announced.replace(":", "");
    var message = " > ff02::1 icmp advertise " + ip + " flags 0x20 bare" + option;
    check(
        elements,
        permitted,
        "p1",
        "p2",
        "eth " + mac + " > 33:33:00:00:00:01 ip6 " + linkLocal(mac) + message);
  }

  private void received(List<Element> elements) {
    var mac = any(MACS);
    boolean ipv6 = random.nextBoolean();
    var ip = random.nextInt(4) == 0 && ipv6 ? linkLocal(mac) : any(ipv6 ? IPV6 : IPV4);
    boolean broadcast =
        ip.equals("10.0.0.255")
            && permits(elements, mac).anyMatch(p -> p.networks().contains("10.0.0.9/24"));
    boolean permitted =
        broadcast || permits(elements, mac).anyMatch(p -> p.uses(ipv6) && p.has(ip, mac));
    var to = ipv6 ? " ip6 fd00::2 > " + ip : " ip 10.0.0.2 > " + ip;
    check(elements, permitted, "p2", "p1", "eth " + OTHER + " > " + mac + to + " udp 1 > 2");
  }
}
