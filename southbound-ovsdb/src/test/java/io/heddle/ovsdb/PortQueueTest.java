package io.heddle.ovsdb;

import static io.heddle.model.Eventually.becomes;
import static io.heddle.model.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.store.Edit;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Queues in the database of a real host. */
class PortQueueTest {
  private final ControllerSide control = new ControllerSide();
  private final OvsHost hv1 = OvsHost.start("hv1");

  @AfterEach
  void close() {
    hv1.close();
    control.close();
  }

  private static LogicalSwitchPort.Builder port(String name) {
    return LogicalSwitchPort.newBuilder().setName(name).setLogicalSwitch("s");
  }

  /** The limits of all queues, as ovs-vsctl prints them, with the ports that they belong to. */
  private List<String> queues() {
    return hv1.vsctl("--columns=other_config,external_ids", "--format=csv", "list", "Queue")
        .lines()
        .skip(1)
        .sorted()
        .toList();
  }

  @Test
  void thePortOfTheNetworkCardHasTheQueues() {
    hv1.join(control.port(), "geneve", "192.0.2.1");
    eventually("there is a bridge", () -> hv1.vsctl("list-br").contains("br-int"));
    hv1.vsctl("add-br", "br-ex", "--", "add-port", "br-ex", "eth1");
    hv1.vsctl("set", "Open_vSwitch", ".", "external_ids:ovn-bridge-mappings=phys:br-ex");
    hv1.plug("tap1", "a");
    hv1.vsctl("--", "--id=@q", "create", "Queue", "other_config:max-rate=7");
    control.commit(
        Edit.put(LogicalSwitch.newBuilder().setName("s").build()),
        Edit.put(port("ln").setType("localnet").putOptions("network_name", "phys").build()),
        Edit.put(port("a").putOptions("qos_max_rate", "8000000").build()));

    var foreign = "\"{max-rate=\"\"7\"\"}\",{}";
    var own = "\"{max-rate=\"\"8000000\"\"}\",{ovn_port=a}";
    becomes(List.of(foreign, own), this::queues);
    eventually("the card uses it", () -> !hv1.get("Port", "eth1", "qos").equals("[]"));
    var qos = hv1.get("Port", "eth1", "qos");
    assertEquals("linux-htb", hv1.get("QoS", qos, "type"));
    eventually("it has the queue", () -> !hv1.get("QoS", qos, "queues").equals("{}"));

    control.commit(Edit.delete(LogicalSwitchPort.class, "a"));
    becomes(List.of(foreign), this::queues);
    becomes("[]", () -> hv1.get("Port", "eth1", "qos"));
    becomes("", () -> hv1.vsctl("list", "QoS").strip());
  }
}
