package io.heddle.ovsdb.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.Depth;
import io.heddle.model.Seeds;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Mirror;
import io.heddle.v1.Operation;
import io.heddle.v1.PortBinding;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;

/** After random changes of a host and the store, kept results equal those of a new comparison. */
class HostComparisonTest {
  private final FollowedHost site = new FollowedHost();
  private final Random random = new Random(0);

  /** The port and its bridge by name. */
  private final Map<String, List<UUID>> plugged = new HashMap<>();

  private long ofport;

  @ParameterizedTest
  @Seeds(3)
  void keptResultsEqualNewOnes(long seed) {
    random.setSeed(seed);
    site.commit(
        Edit.put(LogicalSwitch.newBuilder().setName("s").build()),
        Edit.put(LogicalRouter.newBuilder().setName("r").build()),
        Edit.put(
            LogicalRouterPort.newBuilder()
                .setName("rp")
                .setLogicalRouter("r")
                .setMac("0a:00:00:00:00:01")
                .build()),
        Edit.put(
            Mirror.newBuilder()
                .setName("m")
                .setType("gre")
                .setSink("192.0.2.77")
                .setFilter("both")
                .build()),
        Edit.put(port("wire").setType("localnet").putOptions("network_name", "phys").build()));
    for (int step = 0; step < Depth.choose(200, 400); step++) {
      if (random.nextInt(3) == 0) {
        changeHost();
      } else {
        site.attempt(List.of(storeChange()));
      }
      if (random.nextBoolean()) {
        compare(step);
      }
    }
  }

  private void compare(int step) {
    var request = site.receive();
    var host = site.host.state();
    var facts = site.comparison.observe("hv1", request, site.snapshot());
    var fresh = new HostComparison(host, site.moves).observe("hv1", request, site.snapshot());
    assertEquals(fresh, facts, "step " + step);
    if (!facts.operations().isEmpty() && random.nextInt(4) > 0) {
      site.attempt(facts.operations());
    }
    var wanted =
        site.comparison.configure(site.chassis(), request, site.snapshot(), FollowedHost.TARGETS);
    assertEquals(
        HostConfiguration.of(site.chassis(), request, host, site.snapshot(), FollowedHost.TARGETS),
        wanted,
        "step " + step);
    if (random.nextInt(4) > 0) {
      site.host.carryOut(wanted.edits());
    }
  }

  private void changeHost() {
    var name = any("tap1", "tap2", "tap3", "own");
    var there = plugged.get(name);
    var ids =
        Map.of(
            any("iface-id", "iface-id", "iface-id", "mirror-id"),
            any("a", "b", "c", "x".repeat(5_000)));
    if (random.nextInt(20) == 0) {
      site.host.externalId("ovn-bridge-mappings", any("phys:br-ex", "phys:br-ex", "phys:none"));
    } else if (there == null && !site.host.state().isTaken(name)) {
      var bridge = any(site.integration, site.integration, site.integration, site.provider);
      plugged.put(name, List.of(site.plug(bridge, name, ++ofport, ids), bridge));
    } else if (there != null && random.nextInt(3) == 0) {
      site.host.unplug(there.get(1), plugged.remove(name).get(0));
    } else if (there != null) {
      var row = site.host.state().ports().get(there.get(0)).get().interfaces().iterator().next();
      boolean broken = random.nextInt(5) == 0;
      site.host.set("Interface", row, "ofport", broken ? -1L : ++ofport);
      site.host.set("Interface", row, "error", broken ? "no such device" : "");
      if (random.nextBoolean()) {
        site.host.set("Interface", row, "external_ids", ids);
      }
    }
  }

  private Operation storeChange() {
    var name = any("a", "b", "c");
    var limit = any(Map.<String, String>of(), Map.of("ct-zone-limit", any("5", "7", "many")));
    var rival = new UUID(7, name.hashCode());
    return switch (random.nextInt(20)) {
      case 0 -> Edit.put(LogicalSwitch.newBuilder().setName("s").putAllOtherConfig(limit).build());
      case 1 -> Edit.put(LogicalRouter.newBuilder().setName("r").putAllOptions(limit).build());
      case 2 ->
          Edit.put(Chassis.newBuilder().setName("hv2").setHostname(any("two", "hv1")).build());
      case 3 ->
          Edit.put(
              new UUID(6, 1),
              Encap.newBuilder()
                  .setChassis("hv2")
                  .setType("geneve")
                  .setIp(any("192.0.2.2", "192.0.2.3"))
                  .build());
      case 4 ->
          Edit.put(
              GatewayChassis.newBuilder()
                  .setName(name)
                  .addRouterPorts("rp")
                  .setChassisName(any("hv1", "hv2", "hv3"))
                  .build());
      case 5 -> any(Edit.delete(GatewayChassis.class, name), Edit.delete(Chassis.class, "hv2"));
      case 6, 7 ->
          Edit.put(
              rival,
              PortBinding.newBuilder()
                  .setChassis("hv2")
                  .setLogicalPort(name)
                  .setInterface(name)
                  .setOfport(name.hashCode())
                  .build());
      case 8 -> Edit.delete(PortBinding.class, rival);
      case 9 -> Edit.delete(LogicalSwitchPort.class, any(name, "inner", "link", "own"));
      case 10 ->
          Edit.put(
              mirrored(port("inner")).setParentName(name).setTag(5).putAllOptions(limit).build());
      case 11 ->
          Edit.put(
              mirrored(port("link"))
                  .setType("router")
                  .putOptions("enable_router_port_acl", "true")
                  .putAllOptions(limit)
                  .build());
      case 12 -> Edit.put(port("own").setHost(any("hv1", "hv2")).build());
      case 13 ->
          Edit.put(
              port("wire")
                  .setType("localnet")
                  .putOptions("network_name", "phys")
                  .putOptions("qos_max_rate", any("0", "8000"))
                  .build());
      default ->
          Edit.put(
              mirrored(port(name))
                  .setUp(random.nextInt(4) > 0)
                  .putAllOptions(limit)
                  .putOptions("qos_max_rate", any("0", "1000", "2000"))
                  .putOptions("requested-chassis", any("", "", "hv1", "two,hv1"))
                  .build());
    };
  }

  private LogicalSwitchPort.Builder mirrored(LogicalSwitchPort.Builder port) {
    return random.nextInt(4) == 0 ? port.addMirrorRules("m") : port;
  }

  private static LogicalSwitchPort.Builder port(String name) {
    return LogicalSwitchPort.newBuilder().setName(name).setLogicalSwitch("s");
  }

  @SafeVarargs
  private <T> T any(T... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
