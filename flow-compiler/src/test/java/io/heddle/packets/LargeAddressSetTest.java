package io.heddle.packets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.compiler.Network;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.model.Depth;
import io.heddle.model.MemoryStore;
import io.heddle.model.Rotation;
import io.heddle.model.net.Address;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.packets.TestScene.Witness;
import io.heddle.v1.AddressSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Rules over ten thousand prefixes. */
class LargeAddressSetTest {
  private static final int MEMBERS = Depth.choose(1_000, 10_000);
  private static final int PACKETS = 100;

  /** Remembers the changes of the last step. */
  private static final class Steps implements Witness {
    private Network.Step last;
    private long queries;

    @Override
    public void changing(Network network, Snapshot after, List<Change> changes) {
      long before = network.queriesRun();
      last = network.update(after, changes);
      queries = network.queriesRun() - before;
    }

    int units() {
      return last.units().values().stream().mapToInt(Network.UnitChanges::size).sum();
    }
  }

  private final Steps steps = new Steps();
  private final TestScene scene = new TestScene(new MemoryStore(), steps);
  private final Random random = Rotation.random(1);

  /** A prefix, which may have host bits. */
  private record Prefix(Address address, int length) {
    boolean contains(Address other) {
      return Family.of(address) == Family.of(other)
          && address.network(length).equals(other.network(length));
    }

    @Override
    public String toString() {
      return address.toString() + "/" + length;
    }
  }

  /** An address in 10.0.0.0/8 or fd00::/104. */
  private Address address(Family family) {
    boolean v4 = family == Family.IPV4;
    return family.address(
        new Bits(v4 ? 0 : 0xfdL << 56, (v4 ? 10 << 24 : 0) | random.nextInt(1 << 24)));
  }

  private List<Prefix> prefixes(int count, int spread) {
    var prefixes = new ArrayList<Prefix>();
    for (var family : Family.values()) {
      for (int i = 0; i < count / 2; i++) {
        var prefix = new Prefix(address(family), family.width() - random.nextInt(spread));
        prefixes.add(i % 50 == 0 && i > 0 ? prefixes.get(prefixes.size() - 1) : prefix);
      }
    }
    return prefixes;
  }

  private void network() {
    scene.perform("host hv1 geneve 192.0.2.1");
    scene.perform("switch s1");
    scene.perform("port a on s1 at hv1 addresses \"0a:0a 10.0.0.1 fd00::1\"");
    scene.perform("port b on s1 at hv1 addresses \"0a:0b 10.0.0.2 fd00::2\"");
    rule(1, "drop", "ip");
  }

  private void set(List<?> members) {
    var all = members.stream().map(m -> "addresses=" + m).collect(Collectors.joining(" "));
    boolean there = !scene.snapshot().rows(AddressSet.class).isEmpty();
    scene.perform((there ? "set AddressSet big " : "row AddressSet name=big ") + all);
  }

  private void rule(int priority, String action, String match) {
    scene.perform(
        "row Acl switches=s1 direction=to-lport priority=%d action=%s \"match=%s\""
            .formatted(priority, action, match));
  }

  private int flows() {
    return scene.network().chassis().stream()
        .flatMap(scene.network()::plan)
        .mapToInt(unit -> unit.flows().size())
        .sum();
  }

  private boolean passes(Address from, String port) {
    boolean v4 = from.isIpv4();
    var answer =
        scene.perform(
            "send a eth 0a:0a > 0a:0b ip%s %s > %s %s"
                .formatted(v4 ? "" : "6", from.toString(), v4 ? "10.0.0.2" : "fd00::2", port));
    return answer.get(0).startsWith("hv1 b: ");
  }

  /** The addresses of some members and some others. */
  private List<Address> samples(List<Prefix> prefixes) {
    return IntStream.range(0, PACKETS)
        .mapToObj(
            i ->
                i % 2 == 0
                    ? address(Family.values()[i / 2 % 2])
                    : prefixes.get(random.nextInt(prefixes.size())).address())
        .toList();
  }

  @Test
  void severalRulesShareTheFlowsOfASet() {
    network();
    int before = flows();
    var members = prefixes(MEMBERS, 8);
    set(members);
    for (int i = 0; i < 5; i++) {
      int port = 100 * i;
      rule(100, "allow", "ip4.src == $big && udp.dst == {%d, %d}".formatted(port + 1, port + 2));
      rule(100, "allow", "ip6.src == $big && udp.dst == {%d, %d}".formatted(port + 1, port + 2));
    }
    int flows = flows() - before;
    assertTrue(flows < MEMBERS + 100, flows + " flows");
    for (var from : samples(members)) {
      boolean member = members.stream().anyMatch(prefix -> prefix.contains(from));
      assertEquals(member, passes(from, "udp 4000 > 402"), from::toString);
    }
    assertEquals(false, passes(members.get(0).address(), "udp 4000 > 403"));

    var more = new ArrayList<Object>(members);
    more.add("11.0.0.0/24");
    set(more);
    assertEquals(1, steps.units(), "one more member takes one flow");
    assertTrue(steps.queries < 10, steps.queries + " queries");
    more.add("11.0.0.7/24");
    set(more);
    assertEquals(0, steps.units(), "the same prefix in other words");
    more.remove("11.0.0.0/24");
    set(more);
    assertEquals(0, steps.units(), "still a member");
    more.remove("11.0.0.7/24");
    set(more);
    assertEquals(1, steps.units());
    assertEquals(flows, flows() - before);
  }

  /** Clients of OVN may write thousands of addresses into the match itself. */
  @Test
  void matchesMayContainTheAddresses() {
    network();
    int before = flows();
    var members = prefixes(2 * MEMBERS, 8);
    for (var family : Family.values()) {
      var all =
          members.stream()
              .filter(prefix -> Family.of(prefix.address()) == family)
              .map(Prefix::toString)
              .collect(Collectors.joining(", ", "{", "}"));
      var field = family == Family.IPV4 ? "ip4.src" : "ip6.src";
      rule(100, "allow", field + " == " + all + " && udp.dst == {1, 2}");
    }
    assertEquals(List.of(), scene.network().problems());
    int flows = flows() - before;
    assertTrue(flows < 2 * MEMBERS + 100, flows + " flows");
    for (var from : samples(members)) {
      boolean member = members.stream().anyMatch(prefix -> prefix.contains(from));
      assertEquals(member, passes(from, "udp 4000 > 2"), from::toString);
    }
  }

  @Test
  void exceptionsAddToTheFlows() {
    network();
    int before = flows();
    var members =
        IntStream.range(0, MEMBERS).mapToObj(i -> "10.7." + i / 100 + "." + i % 100 * 2).toList();
    set(members);
    rule(100, "allow", "ip4.src != $big && ip4.dst != $big && udp.dst == {1, 2}");
    int flows = flows() - before;
    assertTrue(flows < 3 * MEMBERS, flows + " flows");
    for (int i = 0; i < PACKETS; i++) {
      var from = Family.IPV4.address(Bits.of(0x0a07_0000L | random.nextInt(1 << 16)));
      assertEquals(
          !members.contains(from.toString()), passes(from, "udp 4000 > 2"), from::toString);
    }
  }

  /** An exception belongs to its own prefix only, and its addresses are added, not multiplied. */
  @Test
  void exceptionsDoNotHidePeers() {
    network();
    set(IntStream.range(0, 40).mapToObj(i -> "203.0.113." + i * 6).toList());
    scene.perform("row AddressSet name=peers addresses=203.0.113.18");
    int before = flows();
    rule(100, "allow", "(ip4.src == 203.0.113.0/24 && ip4.src != $big) || ip4.src == $peers");
    int flows = flows() - before;
    long passing =
        IntStream.range(0, 256)
            .mapToObj(i -> Family.IPV4.address(Bits.of(0xcb00_7100L | i)))
            .filter(from -> passes(from, "udp 1 > 2"))
            .count();
    assertEquals(217, passing);
    set(IntStream.range(0, 80).mapToObj(i -> "203.0.113." + i * 3).toList());
    assertTrue(flows() - before <= 2 * flows, flows + " flows, then " + (flows() - before));
  }
}
