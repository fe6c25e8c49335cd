package io.heddle.it.watch;

import static io.heddle.it.watch.WatchedCloud.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.it.lab.Vm;
import io.heddle.it.storm.PackagedCluster;
import io.heddle.it.watch.PlantedNetwork.Fault;
import io.heddle.it.watch.PlantedNetwork.Shape;
import io.heddle.model.Depth;
import io.heddle.model.Rotation;
import io.heddle.northbound.client.text.CaptureText;
import io.heddle.v1.CaptureResult;
import io.heddle.v1.Encap;
import io.heddle.v1.StopCaptureRequest;
import io.heddle.v1.api.NorthboundGrpc;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * In random networks with one planted fault each, a capture names the right place nine times in
 * ten, and never a wrong one. Healthy networks show no loss. Of seven consecutive seeds, two are
 * healthy.
 */
class PlantedFaultsIT {
  private static final String PROVIDER =
      """
      - {kind: LogicalSwitch, name: public}
      - {kind: LogicalSwitchPort, name: wire, logical_switch: public, type: localnet, addresses: [unknown], options: {network_name: phys}}
      """;

  private WatchedCloud cloud;
  private String encapsulation = "geneve";

  @Test
  @Timeout(3600)
  void theVerdictNamesThePlaceOfTheFault(@TempDir Path folder) {
    var seeds = Rotation.seeds("PlantedFaultsIT", Depth.choose(8, 8, 70)).toArray();
    var wrong = new ArrayList<String>();
    var unknown = new ArrayList<String>();
    int faults = 0;
    try (var opened = new WatchedCloud(folder, PlantedNetwork.HOSTS);
        var server = WatchedCloud.serve(opened.outside)) {
      cloud = opened;
      PlantedNetwork.HOSTS.forEach(cloud::start);
      cloud.awaitHosts();
      cloud.commit(PROVIDER);
      for (int i = 0; i < seeds.length; i++) {
        var network = new PlantedNetwork(seeds[i], fault(seeds[i]), 1 + i);
        var result = play(network, PackagedCluster.NAMES.get(i % 3));
        var report = "seed %d (%s): %s".formatted(seeds[i], network, result.getVerdict());
        System.out.println(report);
        faults += network.fault == Fault.NONE ? 0 : 1;
        if (result.getOutcome() == CaptureResult.Outcome.UNKNOWN && network.fault != Fault.NONE) {
          unknown.add(report);
        } else if (!Pattern.compile(network.place()).matcher(result.getVerdict()).find()) {
          wrong.add(report + "\n" + CaptureText.result(result));
        }
      }
    }
    assertEquals("", String.join("\n", wrong));
    assertTrue(unknown.size() <= faults / 10, () -> String.join("\n", unknown));
  }

  private static Fault fault(long seed) {
    int day = Math.floorMod(seed, 7);
    return day < 2 ? Fault.NONE : Fault.values()[1 + Math.floorMod(seed / 7 * 5 + day, 6)];
  }

  private CaptureResult play(PlantedNetwork network, String member) {
    encapsulate(network.encapsulation);
    cloud.commit(network.rows());
    var inside = vm(network, "client", network.clientHost, 0, 1);
    var server = vm(network, "server", network.serverHost, network.serverSubnet(), 2);
    cloud.awaitUp(inside.name(), server.name());
    var client = network.shape == Shape.FROM_OUTSIDE ? cloud.outside : inside;
    var channel = cloud.cluster.connect(member, "operator");
    try (var _ = WatchedCloud.serve(server)) {
      // The first packets of userspace hosts are really lost, while they ask for each other's
      // address.
      if (network.fault != Fault.MISSING_ROUTE
          && !(network.fault == Fault.DEAD_UPLINK && network.backwards)) {
        WatchedCloud.await("a reply", () -> send(network, client, 1, 100, 1));
      }
      plant(network, server);
      var api = NorthboundGrpc.newBlockingStub(channel).withDeadlineAfter(PATIENCE);
      var events = api.capture(network.request());
      var stop = StopCaptureRequest.newBuilder().setUuid(events.next().getStart().getUuid());
      boolean healthy = network.fault == Fault.NONE;
      int bytes = network.fault == Fault.SMALL_MTU ? 1340 : 100;
      assertEquals(
          healthy,
          send(network, client, 8, bytes, healthy ? 10 : 0.1) && network.fault != Fault.SMALL_MTU,
          network::toString);
      var unused = api.stopCapture(stop.build());
      return events.next().getResult();
    } finally {
      channel.shutdownNow();
      underlay("");
      cloud.outside.run("nft", "flush", "ruleset");
      inside.remove();
      server.remove();
    }
  }

  /** Each host keeps only one kind of tunnel. */
  private void encapsulate(String type) {
    if (!type.equals(encapsulation)) {
      encapsulation = type;
      PlantedNetwork.HOSTS.forEach(
          host ->
              cloud
                  .host(host)
                  .vsctl("set", "Open_vSwitch", ".", "external_ids:ovn-encap-type=" + type));
      WatchedCloud.await(
          "the tunnels",
          () ->
              cloud.rows("m1", Encap.class).stream()
                  .map(Encap::getType)
                  .toList()
                  .equals(List.of(type, type, type)));
    }
  }

  private Vm vm(PlantedNetwork network, String role, String host, int subnet, int number) {
    return cloud.lab.vm(
        network.name(role),
        cloud.host(host),
        network.name(role),
        network.mac(number),
        network.address(subnet, number) + network.length(),
        "--gateway",
        network.address(subnet, 254));
  }

  /** Whether all replies have come. */
  private static boolean send(
      PlantedNetwork network, Vm client, int count, int bytes, double seconds) {
    if (!network.protocol.equals("icmp")) {
      return WatchedCloud.send(
              client, network.protocol, network.target(), network.port(), count, bytes, seconds)
          == count;
    }
    var ping =
        "ping -M do -i 0.05 -c %d -s %d -W %s %s"
            .formatted(count, bytes, seconds, network.target());
    return client.tryRun(ping.split(" ", -1)).contains(" 0% packet loss");
  }

  private void plant(PlantedNetwork network, Vm server) {
    if (network.hitsTunnel()) {
      var which = network.fault == Fault.SMALL_MTU ? "meta length > 1300" : "numgen inc mod 3 == 0";
      // The probes of tunnels pass, so that Heddle learns of the fault only by the capture.
      underlay(
          "ip saddr %s ip daddr %s udp dport { 4789, 6081 } @th,96,24 != 0 %s drop"
              .formatted(
                  WatchedCloud.underlay(network.tunnelFrom()),
                  WatchedCloud.underlay(network.tunnelTo()),
                  which));
    } else if (network.fault == Fault.ACL) {
      cloud.commit(network.rule());
    } else if (network.fault == Fault.SILENT_SERVER) {
      server.run(
          "nft",
          "table inet t { chain c { type filter hook input priority 0; icmpv6 type 133-137 accept; drop; }; }");
    } else if (network.fault == Fault.DEAD_UPLINK) {
      cloud.outside.run(
          "nft",
          "table bridge t { chain c { type filter hook prerouting priority 0; iifname to-%s drop; }; }"
              .formatted(network.serverHost));
    }
  }

  private void underlay(String rule) {
    var table =
        "table bridge t { chain c { type filter hook forward priority 0; " + rule + "; }; }";
    new Vm(cloud.lab, "net").run("nft", rule.isEmpty() ? "flush ruleset" : table);
  }
}
