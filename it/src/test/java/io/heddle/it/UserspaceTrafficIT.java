package io.heddle.it;

import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.heddle.it.TrafficNetwork.Narrow;
import io.heddle.it.TrafficPath.Addresses;
import io.heddle.it.TrafficPath.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Paths of {@link KernelTrafficIT} on which the userspace datapath needs flows of its own, because
 * of the way in which it treats fragments, ICMPv6 errors and translations that change nothing.
 */
class UserspaceTrafficIT extends LabTest {
  private static final int CONNECTIONS = 5;

  @TestFactory
  Stream<DynamicTest> traffic() {
    var options = TrafficNetwork.HOST.toArray(String[]::new);
    var network = new TrafficNetwork(this, host(options), host(options));
    var tests = new ArrayList<DynamicTest>();
    for (var path : List.of(TrafficPath.SNAT, TrafficPath.HAIRPIN_SERVICE)) {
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
    tests.add(dynamicTest("connections from one port to a back end", () -> reuse(network)));
    return tests.stream().onClose(network::close);
  }

  /** Each connection makes the one before expire. */
  private static void reuse(TrafficNetwork network) {
    network.use(TrafficPath.SWITCH_SERVICE);
    var backend = new Addresses("10.0.5.6", "fd00:5::6");
    var direct = new Connection(false, backend, 8080, new Addresses("10.0.5.5", "fd00:5::5"));
    network.run("reuse", direct, 4, CONNECTIONS);
  }
}
