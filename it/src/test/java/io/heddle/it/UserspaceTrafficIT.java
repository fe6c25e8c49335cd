package io.heddle.it;

import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.heddle.it.TrafficNetwork.Narrow;
import io.heddle.it.TrafficPath.Addresses;
import io.heddle.it.TrafficPath.Connection;
import io.heddle.it.lab.Host;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Paths of {@link KernelTrafficIT} on which the userspace datapath needs flows of its own, because
 * of the way in which it treats fragments, ICMPv6 errors and translations that change nothing.
 */
class UserspaceTrafficIT extends LabTest {
  private static final int CONNECTIONS = 5;
  private static final String[] OPTIONS =
      Stream.concat(TrafficNetwork.HOST.stream(), Stream.of("--warp")).toArray(String[]::new);

  @TestFactory
  Stream<DynamicTest> traffic() {
    var gateway = host(OPTIONS);
    var network = new TrafficNetwork(this, host(OPTIONS), gateway);
    var tests = new ArrayList<DynamicTest>();
    for (var path :
        List.of(TrafficPath.SNAT, TrafficPath.HAIRPIN_SERVICE, TrafficPath.ROUTER_SERVICE)) {
      for (int version : List.of(4, 6)) {
        tests.add(
            dynamicTest(
                path + ", IPv" + version,
                () -> {
                  network.use(path);
                  network.transfer(path, Narrow.TUNNEL, version);
                }));
      }
    }
    tests.add(dynamicTest("a fragment that stays alone", () -> expire(network, gateway)));
    return tests.stream().onClose(network::close);
  }

  /** The gateway holds a fragment for 15 s, and then releases it among other packets. */
  private void expire(TrafficNetwork network, Host gateway) {
    nbctl("pg-del", "secured");
    network.use(TrafficPath.SNAT);
    var connection = TrafficPath.SNAT.connections.get(0);
    network.run("incomplete", connection, 4, 1);
    gateway.appctl("time/warp", "16000");
    network.run("steady", connection, 4, CONNECTIONS);
  }

  /** Each connection makes the one before expire. */
  @Test
  @Tag("long")
  void connectionsFromOnePortToABackEnd() {
    try (var network = new TrafficNetwork(this, host(OPTIONS), host(OPTIONS))) {
      network.use(TrafficPath.SWITCH_SERVICE);
      var backend = new Addresses("10.0.5.6", "fd00:5::6");
      var direct = new Connection(false, backend, 8080, new Addresses("10.0.5.5", "fd00:5::5"));
      network.run("reuse", direct, 4, CONNECTIONS);
    }
  }
}
