package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.InvalidProtocolBufferException;
import io.heddle.model.store.Edit;
import io.heddle.v1.Acl;
import io.heddle.v1.api.CountedRow;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A known number of pings between two hosts, as the access rules count them. */
@Timeout(300)
class CountersIT extends LabTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Duration PAUSE = Duration.ofMillis(20);
  private static final int PINGS = 20;

  /** Size in bytes of a frame with an echo request over IPv4. */
  private static final int FRAME = 98;

  private static final int FRAME6 = FRAME + 20;

  private static final String NETWORK =
      """
      - {kind: LogicalSwitch, name: blue}
      - {kind: PortGroup, name: guarded}
      - {kind: LogicalSwitchPort, name: p1, logical_switch: blue, addresses: ["02:00:00:00:00:01 10.0.0.1 fd00::1"]}
      - {kind: LogicalSwitchPort, name: p2, logical_switch: blue, port_groups: [guarded], addresses: ["02:00:00:00:00:02 10.0.0.2 fd00::2"]}
      """;

  /** The match of ping4 is a conjunction. */
  private static final String RULES =
      """
      - {kind: Acl, name: closed, port_groups: [guarded], direction: to-lport, priority: 1, action: drop, match: "outport == @guarded && ip"}
      - {kind: Acl, name: ping4, port_groups: [guarded], direction: to-lport, priority: 9, action: allow-related, match: "outport == @guarded && ip4.src == {10.0.0.1, 10.0.0.7} && ip4.dst == {10.0.0.2, 10.0.0.8} && icmp4"}
      - {kind: Acl, name: ping6, switches: [blue], direction: from-lport, priority: 9, action: allow-related, match: "icmp6.type == 128"}
      """;

  @Test
  void countsThePacketsOfBothHosts() {
    northbound.commit(NETWORK);
    var other = host();
    var vm1 = vm(1, hv1, "10.0.0.1/24,fd00::1/64");
    vm(2, other, "10.0.0.2/24,fd00::2/64");
    northbound.awaitUp("p1", "p2");
    vm1.assertReaches("10.0.0.2");
    vm1.assertReaches("fd00::2");
    northbound.awaitInstalled(northbound.commit(RULES));

    assertEquals(PINGS, vm1.ping("10.0.0.2", PINGS, PAUSE).received());
    assertEquals(0, vm1.ping("fd00::2", PINGS, PAUSE).received());
    // One host accepts the requests over IPv6, and the other one drops them.
    var expected =
        Map.of(
            "ping4", List.of(PINGS, PINGS * FRAME, PINGS, PINGS * FRAME),
            "ping6", List.of(PINGS, PINGS * FRAME6, 0, 0),
            "closed", List.of(PINGS, PINGS * FRAME6, 0, 0));
    Northbound.await("the counts " + expected, PATIENCE, () -> counts().equals(expected));

    var changed =
        northbound.rows(Acl.class).stream()
            .filter(row -> row.getName().equals("ping6"))
            .findFirst()
            .orElseThrow();
    var uuid = uuid("ping6");
    northbound.install(Edit.put(uuid, changed.toBuilder().setPriority(10).build()));
    assertEquals(List.of(0, 0, 0, 0), counts().get("ping6"), "a changed rule begins again");
    assertEquals(expected.get("ping4"), counts().get("ping4"), "others continue");

    other.killVswitchd();
    var silent = List.of(other.name());
    Northbound.await(
        other.name() + " to be missing",
        PATIENCE,
        () -> northbound.counters().getSilentChassisList().equals(silent));
    assertEquals(List.of(0, 0, 0, 0), counts().get("ping4"));
  }

  private UUID uuid(String rule) {
    return northbound.counters().getRowsList().stream()
        .filter(row -> name(row).equals(rule))
        .map(row -> UUID.fromString(row.getRow().getUuid()))
        .findFirst()
        .orElseThrow();
  }

  /** Packets, bytes, replies and their bytes, by the rule's name. */
  private Map<String, List<Integer>> counts() {
    return northbound.counters().getRowsList().stream()
        .collect(Collectors.toMap(CountersIT::name, CountersIT::numbers));
  }

  private static List<Integer> numbers(CountedRow row) {
    return LongStream.of(
            row.getPackets(), row.getBytes(), row.getReplyPackets(), row.getReplyBytes())
        .mapToObj(Math::toIntExact)
        .toList();
  }

  private static String name(CountedRow row) {
    try {
      return row.getRow().getRow().unpack(Acl.class).getName();
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException(e);
    }
  }
}
