package io.heddle.model.allocation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.Seeds;
import io.heddle.model.TestRows;
import io.heddle.model.net.Address;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.net.PortAddresses.Known;
import io.heddle.model.state.Draft;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Receipt;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;

/** Invariants of allocated addresses when clients may write invalid rows. */
class InvalidAddressRowsTest {
  private static final UUID SWITCH = new UUID(1, 0);
  private static final List<Map<String, String>> PLANS =
      List.of(
          Map.of("subnet", "10.0.0.0/29"),
          Map.of("subnet", "10.0.0.0/255.255.255.240", "exclude_ips", "10.0.0.3,10.0.0.4"),
          Map.of("subnet", "10.0.0.0/29", "exclude_ips", "9.0.0.0..10.0.0.3"),
          Map.of("mac_only", "TRUE"),
          Map.of());

  private static String address(Random random) {
    var ip = "10.0.0." + random.nextInt(10);
    var mac = "0a:00:00:00:00:0" + random.nextInt(10);
    return switch (random.nextInt(9)) {
      case 0 -> mac + " " + ip + "/24";
      case 1 -> mac + " " + ip + ",10.0.0.9";
      case 2 -> "dynamic " + ip;
      case 3 -> mac + " dynamic";
      case 4 -> "nonsense";
      default -> "dynamic";
    };
  }

  private static Snapshot next(Snapshot before, Random random) {
    var draft = new Draft(before, Draft.Writer.OVN);
    for (int i = random.nextInt(3); i >= 0; i--) {
      int number = random.nextInt(12);
      var port = new UUID(2, number);
      if (random.nextInt(8) == 0) {
        var row = LogicalSwitch.newBuilder().setName("s");
        row.putAllOtherConfig(PLANS.get(random.nextInt(PLANS.size())));
        draft.put(0, UsedAddresses.SWITCHES, SWITCH, row.build());
      } else if (random.nextInt(3) == 0) {
        draft.delete(0, UsedAddresses.PORTS, port);
      } else {
        var row = TestRows.port("p" + number, SWITCH.toString(), address(random));
        draft.put(0, UsedAddresses.PORTS, port, row);
      }
    }
    assertEquals(List.of(), draft.settle());
    return draft.seal(before.revision() + 1, "", Receipt.getDefaultInstance());
  }

  @ParameterizedTest
  @Seeds(4)
  void addressesAreUniqueAndFreeOnesAreGiven(long seed) throws IOException {
    var random = new Random(seed);
    var rows = new TestRows();
    rows.commit(Edit.put(SWITCH, TestRows.sw("s")));
    var snapshot = rows.snapshot;
    for (int i = 0; i < 150; i++) {
      snapshot = next(snapshot, random);
      check(snapshot);
      var loaded = TestRows.reloaded(snapshot);
      assertEquals(loaded.addresses, snapshot.addresses);
      assertEquals(loaded.invalid, snapshot.invalid);
    }
  }

  private static void check(Snapshot snapshot) {
    var ports =
        snapshot.valid().rows(LogicalSwitchPort.class).values().stream()
            .map(row -> row.as(LogicalSwitchPort.class))
            .toList();
    var fixed =
        ports.stream()
            .flatMap(port -> PortAddresses.written(port).stream())
            .filter(Known.class::isInstance)
            .flatMap(known -> ((Known) known).ips().stream())
            .collect(Collectors.toSet());
    var given = new HashSet<Address>();
    for (var port : ports) {
      PortAddresses.given(port).stream()
          .flatMap(known -> known.ips().stream())
          .forEach(ip -> assertTrue(!fixed.contains(ip) && given.add(ip), ip + " has two ports"));
    }
    snapshot
        .addresses
        .plan(SWITCH)
        .flatMap(AddressPlan::subnet)
        .filter(subnet -> snapshot.addresses.freeIpv4(SWITCH).isPresent())
        .ifPresent(
            subnet -> assertEquals(Set.of(), waiting(ports), "there is a free address for these"));
  }

  private static Set<String> waiting(List<LogicalSwitchPort> ports) {
    return ports.stream()
        .filter(PortAddresses::namesDynamic)
        .filter(port -> PortAddresses.given(port).filter(k -> !k.ips().isEmpty()).isEmpty())
        .map(LogicalSwitchPort::getName)
        .collect(Collectors.toSet());
  }
}
