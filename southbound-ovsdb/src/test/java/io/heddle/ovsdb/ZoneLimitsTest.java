package io.heddle.ovsdb;

import static io.heddle.model.Eventually.becomes;
import static io.heddle.model.Eventually.eventually;
import static java.util.stream.Collectors.toMap;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.heddle.model.store.Edit;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Limits of connection tracking zones, as a real ovs-vswitchd applies them. */
class ZoneLimitsTest {
  private static final String OPTION = "ct-zone-limit";

  /** A quarter of the kernel's table. */
  private static final long DEFAULT = 65_536;

  private final ControllerSide control = new ControllerSide();
  private final OvsHost hv1 = OvsHost.recent("hv1");

  @AfterEach
  void close() {
    hv1.close();
    control.close();
  }

  private static LogicalSwitchPort.Builder port(String name) {
    return LogicalSwitchPort.newBuilder().setName(name).setLogicalSwitch("s");
  }

  private Map<Integer, Long> all() {
    return Pattern.compile("zone=(\\d+),limit=(\\d+)")
        .matcher(hv1.appctl("dpctl/ct-get-limits"))
        .results()
        .collect(
            toMap(found -> Integer.valueOf(found.group(1)), found -> Long.valueOf(found.group(2))));
  }

  /** The limits that options have set. */
  private List<Integer> limits() {
    return all().values().stream()
        .filter(limit -> limit != DEFAULT)
        .map(Long::intValue)
        .sorted()
        .toList();
  }

  private long limitOf(String port) {
    return control
        .store
        .snapshot()
        .values(PortBinding.class, "logical_port", port)
        .map(binding -> all().getOrDefault(binding.getCtZone(), 0L))
        .findFirst()
        .orElse(-1L);
  }

  @Test
  void aPortHasAShareOfTheTableUnlessSomethingElseIsSet() {
    join(hv1);
    hv1.plug("tap1", "a");
    hv1.plug("tap2", "b");
    hv1.vsctl("add-br", "br-ex");
    hv1.vsctl("set", "Open_vSwitch", ".", "external_ids:ovn-bridge-mappings=phys:br-ex");
    control.commit(
        Edit.put(LogicalSwitch.newBuilder().setName("s").build()),
        Edit.put(LogicalRouter.newBuilder().setName("r").build()),
        Edit.put(port("a").build()),
        Edit.put(port("b").putOptions(OPTION, "0").build()),
        Edit.put(port("c").setParentName("a").setTag(5).build()),
        Edit.put(port("wire").setType("localnet").putOptions("network_name", "phys").build()));
    becomes(DEFAULT, () -> limitOf("a"));
    becomes(0L, () -> limitOf("b"));
    becomes(0L, () -> limitOf("wire"));
    assertEquals(
        1,
        all().keySet().stream().filter(zone -> zone == 0 || zone >= 32).count(),
        "the container");

    hv1.vsctl("set", "Open_vSwitch", ".", "external_ids:heddle-conntrack-size=4000");
    becomes(1_000L, () -> limitOf("a"));
    hv1.transact(
        "{'op': 'update', 'table': 'Datapath', 'where': [], 'row': {'ct_zone_default_limit': 0}}");
    becomes(0L, () -> limitOf("a"));
  }

  private void limitSwitch(String limit) {
    control.commit(
        Edit.put(LogicalSwitch.newBuilder().setName("s").putOtherConfig(OPTION, limit).build()));
  }

  @Test
  void anOlderHostHasAProblem() throws IOException {
    assumeFalse(
        Files.readString(OvsHost.SCHEMA).contains("ct_zone_default_limit"),
        "applies only to Open vSwitch before 3.3");
    try (var old = OvsHost.start("old")) {
      join(old);
      control.commit(
          Edit.put(LogicalRouter.newBuilder().setName("r").putOptions(OPTION, "40").build()));
      eventually(
          "the problem",
          () -> control.problems.own().toString().contains("ct-zone-limit has no effect here"));
    }
  }

  private void join(OvsHost host) {
    host.join(control.port(), "geneve", "192.0.2.1");
    eventually("there is a bridge", () -> host.vsctl("list-br").contains("br-int"));
  }

  @Test
  void portsContainersAndRoutersHaveTheirLimits() {
    join(hv1);
    hv1.plug("tap1", "a");
    hv1.plug("tap2", "b");
    limitSwitch("10");
    control.commit(
        Edit.put(port("a").build()),
        Edit.put(port("b").putOptions(OPTION, "20").build()),
        Edit.put(port("unbound").putOptions(OPTION, "99").build()));
    becomes(List.of(10, 20), this::limits);

    control.commit(
        Edit.put(port("c").setParentName("a").setTag(5).putOptions(OPTION, "30").build()));
    becomes(List.of(10, 20, 30), this::limits);
    control.commit(
        Edit.put(LogicalRouter.newBuilder().setName("r").putOptions(OPTION, "40").build()),
        Edit.put(
            LogicalRouter.newBuilder()
                .setName("far")
                .putOptions(OPTION, "99")
                .putOptions("chassis", "hv2")
                .build()));
    becomes(List.of(10, 20, 30, 40), this::limits);
    limitSwitch("11");
    becomes(List.of(11, 20, 30, 40), this::limits);

    control.commit(Edit.delete(LogicalRouter.class, "r"), Edit.delete(LogicalSwitch.class, "s"));
    becomes(List.of(), this::limits);
    hv1.vsctl("del-port", "tap1", "--", "del-port", "tap2");
    becomes(Map.of(), this::all);
    assertEquals("", hv1.vsctl("list", "CT_Zone").strip());
  }
}
